package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.CallTraffic;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.platform.NodeReading;

/**
 * Layout of {@link NodeReport} and its parts on the wire. Version 8 appends the rounds of moves, and version 9 their
 * jobs. A report without either keeps version 7.
 */
final class ReportLayout {
    private static final List<Residency> RESIDENCIES = List.of(Residency.values());
    private static final List<MovePhase> PHASES = List.of(MovePhase.values());
    private static final int ROUNDS = 1;
    private static final int JOBS = 2;
    private static final int MIN_HOME_BYTES = 88;
    private static final int MIN_GUEST_BYTES = 74;
    private static final int MIN_ACTIVITY_BYTES = 46;

    private ReportLayout() {}

    static MessageLayout<NodeReport> layout() {
        return new MessageLayout<>(
                7, 9, r -> 7 + appendices(r), ReportLayout::write, (in, version) -> read(in, version - 7));
    }

    static MessageLayout<ControlMessage.ListsQuestion> listsQuestion() {
        return new MessageLayout<>(
                1, (out, m) -> out.writeLong(m.id()), in -> new ControlMessage.ListsQuestion(in.readLong()));
    }

    static MessageLayout<ControlMessage.ListsAnswer> listsAnswer() {
        return new MessageLayout<>(
                1,
                3,
                m -> 1 + appendices(m.report()),
                (out, m) -> {
                    out.writeLong(m.id());
                    write(out, m.report());
                },
                (in, version) -> new ControlMessage.ListsAnswer(in.readLong(), read(in, version - 1)));
    }

    private static void write(Output out, NodeReport r) {
        WireFields.text(out, r.name());
        out.writeLong(r.incarnation());
        out.writeLong(r.sequence());
        out.writeBoolean(r.observer());
        WireFields.text(out, r.address());
        reading(out, r.reading());
        WireFields.list(out, r.homes(), ReportLayout::home);
        WireFields.list(out, r.guests(), ReportLayout::guest);
        WireFields.list(out, r.activities(), ReportLayout::activity);
        out.writeInt(r.unlistedProcesses());
        WireFields.list(out, r.cpu().bits(), Output::writeLong);
        out.writeLong(r.changes());
        WireParts.availability(out, r.availability());
        WireFields.list(out, r.recommendations(), WireParts::recommendation);
        WireFields.text(out, r.site());
        WireFields.list(out, r.partners(), WireFields::text);
        out.writeDouble(r.foreignDemand());
        if (appendices(r) >= ROUNDS) {
            for (Activity a : r.activities()) {
                out.writeByte(a.copy().round());
                out.writeLong(a.copy().remainingMillis());
                out.writeByte(a.copy().runPercent());
            }
        }
        if (appendices(r) >= JOBS) {
            r.activities().forEach(a -> WireFields.optional(out, a.job(), WireFields::text));
        }
    }

    private static int appendices(NodeReport r) {
        return r.activities().stream().anyMatch(a -> a.job().isPresent()) ? JOBS : r.hasRounds() ? ROUNDS : 0;
    }

    private static NodeReport read(Input in, int appendices) {
        NodeReport r = read(in);
        if (appendices >= ROUNDS) {
            r = r.withActivities(
                    a -> a.with(new Activity.Copy(in.readByteUnsigned(), in.readLong(), in.readByteUnsigned())));
        }
        return appendices >= JOBS ? r.withActivities(a -> a.ofJob(WireFields.optional(in, WireFields::text))) : r;
    }

    private static NodeReport read(Input in) {
        return new NodeReport(
                WireFields.text(in),
                in.readLong(),
                in.readLong(),
                in.readBoolean(),
                WireFields.text(in),
                reading(in),
                WireFields.list(in, MIN_HOME_BYTES, ReportLayout::home),
                WireFields.list(in, MIN_GUEST_BYTES, ReportLayout::guest),
                WireFields.list(in, MIN_ACTIVITY_BYTES, ReportLayout::activity),
                in.readInt(),
                CpuFeatures.ofBits(WireFields.list(in, Long.BYTES, Input::readLong)),
                in.readLong(),
                WireParts.availability(in),
                WireFields.list(in, WireParts.MIN_RECOMMENDATION_BYTES, WireParts::recommendation),
                WireFields.text(in),
                WireFields.list(in, Short.BYTES, WireFields::text),
                in.readDouble());
    }

    private static void reading(Output out, NodeReading r) {
        out.writeDouble(r.cpuCount());
        out.writeDouble(r.cpuMegahertz());
        out.writeDouble(r.speed());
        out.writeDouble(r.load());
        out.writeDouble(r.demand());
        out.writeLong(r.memoryTotalBytes());
        out.writeLong(r.memoryAvailableBytes());
        out.writeDouble(r.cpuPressurePercent());
        out.writeDouble(r.memoryPressurePercent());
        out.writeDouble(r.ioPressurePercent());
        out.writeDouble(r.memoryStall());
    }

    private static NodeReading reading(Input in) {
        return new NodeReading(
                in.readDouble(),
                in.readDouble(),
                in.readDouble(),
                in.readDouble(),
                in.readDouble(),
                in.readLong(),
                in.readLong(),
                in.readDouble(),
                in.readDouble(),
                in.readDouble(),
                in.readDouble());
    }

    private static void home(Output out, HomeReport h) {
        out.writeInt(h.pid());
        out.writeInt(h.uid());
        WireFields.text(out, h.user());
        WireFields.text(out, h.command());
        WireFields.text(out, h.node());
        WireFields.constant(out, RESIDENCIES, h.residency());
        out.writeLong(h.epoch());
        out.writeInt(h.threads());
        out.writeDouble(h.cpuPercent());
        out.writeDouble(h.demand());
        out.writeDouble(h.cpuSeconds());
        out.writeLong(h.residentBytes());
        out.writeLong(h.aliveMillis());
        out.writeInt(h.moves());
        out.writeLong(h.forwardedCalls());
        out.writeInt(h.homecomings());
        WireFields.optional(out, h.lastHomecomingCause(), WireFields::text);
        WireFields.optional(out, h.lastMove(), WireParts::lastMove);
        WireParts.terms(out, h.terms());
    }

    private static HomeReport home(Input in) {
        return new HomeReport(
                in.readInt(),
                in.readInt(),
                WireFields.text(in),
                WireFields.text(in),
                WireFields.text(in),
                WireFields.constant(in, RESIDENCIES),
                in.readLong(),
                in.readInt(),
                in.readDouble(),
                in.readDouble(),
                in.readDouble(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                in.readLong(),
                in.readInt(),
                WireFields.optional(in, WireFields::text),
                WireFields.optional(in, WireParts::lastMove),
                WireParts.terms(in));
    }

    private static void guest(Output out, GuestReport g) {
        WireParts.key(out, g.key());
        out.writeInt(g.threads());
        out.writeDouble(g.cpuPercent());
        out.writeDouble(g.demand());
        out.writeDouble(g.cpuSeconds());
        out.writeLong(g.residentBytes());
        out.writeLong(g.residentMillis());
        out.writeDouble(g.calls().callsPerSecond());
        out.writeDouble(g.calls().bytesPerSecond());
        out.writeDouble(g.calls().waitPerSecond());
    }

    private static GuestReport guest(Input in) {
        return new GuestReport(
                WireParts.key(in),
                in.readInt(),
                in.readDouble(),
                in.readDouble(),
                in.readDouble(),
                in.readLong(),
                in.readLong(),
                new CallTraffic(in.readDouble(), in.readDouble(), in.readDouble()));
    }

    private static void activity(Output out, Activity a) {
        out.writeLong(a.id());
        WireParts.key(out, a.process());
        WireFields.text(out, a.from());
        WireFields.text(out, a.to());
        WireFields.constant(out, PHASES, a.phase());
        out.writeLong(a.bytesDone());
        out.writeLong(a.bytesTotal());
        out.writeLong(a.ageMillis());
        WireFields.optional(out, a.result(), WireParts::result);
        WireFields.text(out, a.reason());
    }

    private static Activity activity(Input in) {
        return new Activity(
                in.readLong(),
                WireParts.key(in),
                WireFields.text(in),
                WireFields.text(in),
                WireFields.constant(in, PHASES),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                WireFields.optional(in, WireParts::result),
                WireFields.text(in));
    }
}
