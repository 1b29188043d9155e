package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.cluster.message.ControlMessage;

/** Layouts of the messages that explain, order and cancel a move. Each uses the oldest version that has its fields. */
final class MoveLayouts {
    private static final int WITH_CAUSE = 5;
    private static final int WITH_TIMING = 6;

    private MoveLayouts() {}

    /** Version 5 appends the cause of an automatic move, and version 6 the timing. */
    static MessageLayout<ControlMessage.MoveQuestion> moveQuestion() {
        return new MessageLayout<>(
                4,
                WITH_TIMING,
                m -> versionOf(m.order()),
                (out, m) -> {
                    out.writeLong(m.id());
                    out.writeInt(m.pid());
                    WireFields.text(out, m.destination());
                    write(out, m.order());
                },
                (in, version) -> new ControlMessage.MoveQuestion(
                        in.readLong(), in.readInt(), WireFields.text(in), read(in, version)));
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

    /** Version 2 appends the warnings about a job that has moved. */
    static MessageLayout<ControlMessage.MoveEnded> moveEnded() {
        return new MessageLayout<>(
                1,
                2,
                m -> m.result().warnings().isEmpty() ? 1 : 2,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireParts.result(out, m.result());
                    if (!m.result().warnings().isEmpty()) {
                        WireParts.reasons(out, m.result().warnings());
                    }
                },
                (in, version) -> new ControlMessage.MoveEnded(
                        in.readLong(),
                        WireParts.result(in).withWarnings(version >= 2 ? WireParts.reasons(in) : List.of())));
    }

    /** Version 2 appends the duration of the whole move. */
    static MessageLayout<ControlMessage.ExplainAnswer> explainAnswer() {
        return new MessageLayout<>(
                1,
                2,
                m -> m.verdict().estimatedTotalMillis() > 0 ? 2 : 1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireParts.verdict(out, m.verdict());
                    if (m.verdict().estimatedTotalMillis() > 0) {
                        out.writeDouble(m.verdict().estimatedTotalMillis());
                    }
                },
                (in, version) -> new ControlMessage.ExplainAnswer(
                        in.readLong(), WireParts.verdict(in).withTotalMillis(version >= 2 ? in.readDouble() : 0)));
    }

    static MessageLayout<ControlMessage.CancelQuestion> cancelQuestion() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    out.writeInt(m.pid());
                },
                in -> new ControlMessage.CancelQuestion(in.readLong(), in.readInt()));
    }

    static MessageLayout<ControlMessage.CancelAnswer> cancelAnswer() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireFields.text(out, m.target());
                },
                in -> new ControlMessage.CancelAnswer(in.readLong(), WireFields.text(in)));
    }
}
