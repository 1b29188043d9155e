package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.PolicyRequest;
import org.fulcrum.runtime.api.request.ProcessRequest;
import org.fulcrum.runtime.cluster.message.ControlMessage;

/**
 * The layouts in which release 0.4 sends requests and their results. Never change them, and add none: a node of 0.4
 * gets no request that it does not know. After its number and version, each message begins with the id of its question.
 */
final class Release04Layouts {
    private static final List<NodeAvailability.Order> ORDERS = List.of(NodeAvailability.Order.values());
    private static final List<SiteOrder> SITE_ORDERS = List.of(SiteOrder.DETACH, SiteOrder.ATTACH);
    private static final int WITH_CAUSE = 5;
    private static final int WITH_TIMING = 6;
    private static final int MIN_CHANGE_BYTES = 4;
    private static final int MIN_KEY_BYTES = 6;
    private static final int MIN_PARTNERS_BYTES = 8;

    private static final List<Entry<?>> QUESTIONS = List.of(
            question(
                    12,
                    2,
                    ProcessRequest.ExplainProcess.class,
                    (out, r) -> {
                        out.writeInt(r.pid());
                        WireFields.optional(out, r.to().map(Destination::word), WireFields::text);
                    },
                    in -> new ProcessRequest.ExplainProcess(
                            in.readInt(),
                            WireFields.optional(in, WireFields::text).map(Destination::parse))),
            new Entry<>(
                    13,
                    4,
                    WITH_TIMING,
                    ProcessRequest.MigrateProcess.class::isInstance,
                    (ProcessRequest.MigrateProcess r) -> versionOf(r.order()),
                    (out, r) -> {
                        out.writeInt(r.pid());
                        WireFields.text(out, r.to().word());
                        write(out, r.order());
                    },
                    (in, version) -> new ProcessRequest.MigrateProcess(
                            in.readInt(), Destination.parse(WireFields.text(in)), read(in, version))),
            question(
                    21,
                    2,
                    NodeRequest.ChangeAvailability.class,
                    (out, r) -> {
                        WireFields.constant(out, ORDERS, r.order());
                        WireFields.text(out, r.reason());
                    },
                    in -> new NodeRequest.ChangeAvailability(WireFields.constant(in, ORDERS), WireFields.text(in))),
            question(22, 2, NodeRequest.PlanDrain.class, (_, _) -> {}, _ -> new NodeRequest.PlanDrain()),
            question(
                    26,
                    2,
                    ProcessRequest.ChangeTerms.class,
                    (out, r) -> {
                        out.writeInt(r.pid());
                        WireParts.change(out, r.change());
                    },
                    in -> new ProcessRequest.ChangeTerms(in.readInt(), WireParts.change(in))),
            question(34, 1, PolicyRequest.ChangePolicy.class, Release04Layouts::changes, Release04Layouts::changes),
            question(
                    35,
                    1,
                    PolicyRequest.OrderSite.class,
                    (out, r) -> {
                        WireFields.text(out, r.site());
                        WireFields.constant(out, SITE_ORDERS, r.order());
                    },
                    in -> new PolicyRequest.OrderSite(WireFields.text(in), WireFields.constant(in, SITE_ORDERS))),
            question(
                    36,
                    1,
                    PolicyRequest.Forbid.class,
                    (out, r) -> {
                        WireFields.text(out, r.name());
                        out.writeBoolean(r.forbidden());
                    },
                    in -> new PolicyRequest.Forbid(WireFields.text(in), in.readBoolean())),
            question(38, 1, NodeRequest.ShowKeys.class, (_, _) -> {}, _ -> new NodeRequest.ShowKeys()),
            question(
                    47,
                    1,
                    NodeRequest.DismissLoss.class,
                    (out, r) -> WireFields.text(out, r.node()),
                    in -> new NodeRequest.DismissLoss(WireFields.text(in))),
            question(
                    49,
                    1,
                    NodeRequest.PlanForbid.class,
                    (out, r) -> WireFields.text(out, r.name()),
                    in -> new NodeRequest.PlanForbid(AccessLayouts.name(in))),
            Release04Layouts.<JobRequest<?>>entry(
                    53,
                    1,
                    r -> r instanceof JobRequest<?> job
                            && JobRequestFields.of(job).isPresent(),
                    (out, r) -> JobRequestFields.of(r).orElseThrow().write(out),
                    in -> JobRequestFields.read(in).request()),
            question(
                    55,
                    1,
                    ProcessRequest.CancelMove.class,
                    (out, r) -> out.writeInt(r.pid()),
                    in -> new ProcessRequest.CancelMove(in.readInt())),
            question(57, 1, NodeRequest.ShowAccess.class, (_, _) -> {}, _ -> new NodeRequest.ShowAccess()),
            question(
                    59,
                    1,
                    NodeRequest.ListPartners.class,
                    (out, r) -> out.writeBoolean(r.ofOtherSites()),
                    in -> new NodeRequest.ListPartners(in.readBoolean())));

    /** All other results are JSON, as between nodes of this release. */
    private static final List<Entry<?>> RESULTS = List.of(
            new Entry<Verdict>(
                    15,
                    1,
                    2,
                    ProcessRequest.ExplainProcess.class::isInstance,
                    verdict -> verdict.estimatedTotalMillis() > 0 ? 2 : 1,
                    (out, verdict) -> {
                        WireParts.verdict(out, verdict);
                        if (verdict.estimatedTotalMillis() > 0) {
                            out.writeDouble(verdict.estimatedTotalMillis());
                        }
                    },
                    (in, version) -> WireParts.verdict(in).withTotalMillis(version >= 2 ? in.readDouble() : 0)),
            new Entry<MoveResult>(
                    17,
                    1,
                    2,
                    r -> r.resultType().equals(MoveResult.class),
                    result -> result.warnings().isEmpty() ? 1 : 2,
                    (out, result) -> {
                        WireParts.result(out, result);
                        if (!result.warnings().isEmpty()) {
                            WireParts.reasons(out, result.warnings());
                        }
                    },
                    (in, version) ->
                            WireParts.result(in).withWarnings(version >= 2 ? WireParts.reasons(in) : List.of())),
            Release04Layouts.<NodeAvailability>entry(
                    23,
                    1,
                    r -> r.resultType().equals(NodeAvailability.class),
                    WireParts::availability,
                    WireParts::availability),
            result(24, NodeRequest.PlanDrain.class, WireParts::plan, WireParts::plan),
            result(27, ProcessRequest.ChangeTerms.class, WireParts::terms, WireParts::terms),
            result(39, NodeRequest.ShowKeys.class, WireFields::text, WireFields::text),
            result(
                    50,
                    NodeRequest.PlanForbid.class,
                    (out, keys) -> WireFields.list(out, keys, WireParts::key),
                    in -> WireFields.list(in, MIN_KEY_BYTES, WireParts::key)),
            result(56, ProcessRequest.CancelMove.class, WireFields::text, WireFields::text),
            result(
                    58,
                    NodeRequest.ShowAccess.class,
                    (out, access) -> {
                        WireFields.text(out, access.user());
                        WireFields.text(out, access.role());
                    },
                    in -> new Access(WireFields.text(in), WireFields.text(in))),
            result(
                    60,
                    NodeRequest.ListPartners.class,
                    (out, nodes) -> WireFields.list(out, nodes, Release04Layouts::partners),
                    in -> WireFields.list(in, MIN_PARTNERS_BYTES, Release04Layouts::partners)));

    /**
     * The layout of a request or of a result.
     *
     * @param isFor tests whether a request, or its result, has this layout
     */
    record Entry<T>(
            int number,
            int minVersion,
            int maxVersion,
            Predicate<NodeRequest<?>> isFor,
            ToIntFunction<T> versionOf,
            BiConsumer<Output, T> writer,
            BiFunction<Input, Integer, T> reader) {
        @SuppressWarnings("unchecked") // isFor has selected this layout for the value
        void write(Output out, long id, Object value) {
            out.writeByte(number);
            out.writeByte(versionOf.applyAsInt((T) value));
            out.writeLong(id);
            writer.accept(out, (T) value);
        }

        private ControlMessage read(Input in, BiFunction<Long, Object, ControlMessage> message) {
            return MessageLayout.readVersioned(
                    in,
                    "message " + number,
                    minVersion,
                    maxVersion,
                    (fields, version) -> message.apply(fields.readLong(), reader.apply(fields, version)));
        }
    }

    private Release04Layouts() {}

    static Optional<Entry<?>> ofRequest(NodeRequest<?> request) {
        return first(QUESTIONS, entry -> entry.isFor.test(request));
    }

    static Optional<Entry<?>> ofResult(NodeRequest<?> request) {
        return first(RESULTS, entry -> entry.isFor.test(request));
    }

    /** Reads the rest of a message; empty if no layout here has its number. */
    static Optional<ControlMessage> readMessage(int number, Input in) {
        return first(QUESTIONS, entry -> entry.number == number)
                .map(entry -> entry.read(
                        in, (id, request) -> new ControlMessage.RequestQuestion(id, (NodeRequest<?>) request, true)))
                .or(() -> first(RESULTS, entry -> entry.number == number)
                        .map(entry -> entry.read(in, ControlMessage.ResultAnswer::new)));
    }

    private static Optional<Entry<?>> first(List<Entry<?>> entries, Predicate<Entry<?>> isWanted) {
        return entries.stream().filter(isWanted).findFirst();
    }

    private static <T> Entry<T> entry(
            int number,
            int version,
            Predicate<NodeRequest<?>> isFor,
            BiConsumer<Output, T> writer,
            Function<Input, T> reader) {
        return new Entry<>(number, version, version, isFor, _ -> version, writer, (in, _) -> reader.apply(in));
    }

    private static <T> Entry<T> question(
            int number, int version, Class<T> kind, BiConsumer<Output, T> writer, Function<Input, T> reader) {
        return entry(number, version, kind::isInstance, writer, reader);
    }

    private static <R> Entry<R> result(
            int number, Class<? extends NodeRequest<R>> kind, BiConsumer<Output, R> writer, Function<Input, R> reader) {
        return entry(number, 1, kind::isInstance, writer, reader);
    }

    private static void changes(Output out, PolicyRequest.ChangePolicy request) {
        WireFields.list(out, List.copyOf(request.changes().entrySet()), (o, change) -> {
            WireFields.text(o, change.getKey());
            WireFields.text(o, change.getValue());
        });
    }

    private static PolicyRequest.ChangePolicy changes(Input in) {
        Map<String, String> changes = new LinkedHashMap<>();
        WireFields.list(in, MIN_CHANGE_BYTES, i -> Map.entry(WireFields.text(i), WireFields.text(i)))
                .forEach(change -> changes.put(change.getKey(), change.getValue()));
        return new PolicyRequest.ChangePolicy(changes);
    }

    private static int versionOf(MoveOrder order) {
        if (!order.timing().equals(MoveTiming.DEFAULT)) {
            return WITH_TIMING;
        }
        return WireParts.causeOf(order.motive()).isPresent() ? WITH_CAUSE : 4;
    }

    private static void write(Output out, MoveOrder order) {
        out.writeBoolean(order.allowsCpuMismatch());
        WireFields.optional(out, order.motive(), WireParts::motive);
        if (versionOf(order) >= WITH_CAUSE) {
            order.motive()
                    .ifPresent(motive -> WireFields.text(out, motive.cause().word()));
        }
        if (versionOf(order) >= WITH_TIMING) {
            out.writeLong(order.timing().pauseMillis());
            out.writeLong(order.timing().withinMillis());
        }
    }

    private static MoveOrder read(Input in, int version) {
        boolean allowsCpuMismatch = in.readBoolean();
        Optional<MoveOrder.Motive> motive = WireFields.optional(in, WireParts::motive);
        MoveOrder order =
                new MoveOrder(allowsCpuMismatch, version >= WITH_CAUSE ? WireParts.withCause(in, motive) : motive);
        return version >= WITH_TIMING ? order.withTiming(new MoveTiming(in.readLong(), in.readLong())) : order;
    }

    private static void partners(Output out, NodePartners node) {
        WireFields.text(out, node.node());
        WireFields.text(out, node.site());
        WireFields.list(out, node.partners(), WireFields::text);
        out.writeBoolean(node.isPublic());
        out.writeBoolean(node.isOrdered());
    }

    private static NodePartners partners(Input in) {
        return new NodePartners(
                WireFields.text(in),
                WireFields.text(in),
                WireFields.list(in, Short.BYTES, WireFields::text),
                in.readBoolean(),
                in.readBoolean());
    }
}
