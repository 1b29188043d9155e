package org.fulcrum.runtime.scheduling;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.fulcrum.postal.mailbox.RankCounters;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.mpi.MpiJobId;
import org.fulcrum.runtime.api.mpi.RankSample;
import org.fulcrum.runtime.api.mpi.RankTimes;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.core.mpi.MpiPlanner;
import org.fulcrum.runtime.mailbox.RankReading;
import org.fulcrum.runtime.move.Engine;

/** Turns the counters of the MPI ranks on this node into samples. Not thread-safe. */
final class RankSampler {
    /** Min length of a sample, in milliseconds. Urgent reports come between the heartbeats. */
    private static final long MIN_INTERVAL_MILLIS = 850;

    /** Max believed rate of a counter, which any process of the user can overwrite. */
    private static final double MAX_RATE = 1e13;

    private static final String OTHER_SITES = "it may migrate to other sites, and is balanced as a single process";
    private static final String HELD = "a person has recently placed it, or its last migration was refused";

    private final BalanceInputs inputs;
    private final Engine engine;
    private final LocalProcesses localProcesses;
    private Map<ProcessKey, RankCounters> earlier = Map.of();
    private long earlierMillis;

    /**
     * A rank on this node.
     *
     * @param planner the home node of rank 0
     * @param sample empty if the rank has just started or arrived
     * @param wantsPlanner false if the rank needs the rules for single processes
     */
    record LocalRank(
            ProcessKey process, MpiJobId job, String planner, Optional<RankSample> sample, boolean wantsPlanner) {}

    private record Use(double cpu, double ageSeconds, double callingHome) {}

    RankSampler(BalanceInputs inputs, Engine engine, LongSupplier clockMillis) {
        this.inputs = inputs;
        this.engine = engine;
        localProcesses = new LocalProcesses(inputs.self(), inputs.site(), clockMillis);
    }

    /** Returns the ranks of the local site that run here. Returns none if the last samples are too recent. */
    List<LocalRank> sample(NodeReport own, long nowMillis) {
        if (!earlier.isEmpty() && nowMillis - earlierMillis < MIN_INTERVAL_MILLIS) {
            return List.of();
        }
        List<RankReading> readings = engine.ranks(_ -> true);
        Map<ProcessKey, RankCounters> before = earlier;
        double seconds = (nowMillis - earlierMillis) / 1e3;
        earlier = readings.stream().collect(Collectors.toMap(RankReading::process, RankReading::counters, (a, _) -> a));
        earlierMillis = nowMillis;
        if (readings.isEmpty()) {
            return List.of();
        }
        Map<RankReading, ProcessView> ranks = processesOf(readings, own);
        Map<MpiJobId, Double> demands = new HashMap<>();
        ranks.forEach((reading, view) -> demands.merge(jobOf(reading), view.cpuDemand(), Double::sum));
        Map<ProcessKey, Use> uses = uses(own);
        List<LocalRank> result = new ArrayList<>();
        ranks.forEach((reading, view) -> {
            MpiJobId job = jobOf(reading);
            Use use = Objects.requireNonNull(uses.get(reading.process()));
            double otherLoad = own.reading().demand() - own.foreignDemand() - demands.getOrDefault(job, 0.0);
            Optional<RankSample> sample = Optional.ofNullable(before.get(reading.process()))
                    .map(old -> sample(new Interval(old, reading.counters(), seconds), view, use, otherLoad));
            boolean wantsPlanner = !view.mayLeaveSite() && use.callingHome < MpiPlanner.MAX_CALLING_HOME;
            result.add(new LocalRank(
                    reading.process(), job, reading.counters().job().home(), sample, wantsPlanner));
        });
        return result;
    }

    private Map<RankReading, ProcessView> processesOf(List<RankReading> readings, NodeReport own) {
        Map<String, ProcessView> views = localProcesses.list(own, inputs.rows().get(), inputs.estimates()).stream()
                .collect(Collectors.toMap(ProcessView::id, view -> view, (a, _) -> a));
        Map<RankReading, ProcessView> ranks = new LinkedHashMap<>();
        for (RankReading reading : readings) {
            ProcessView view = views.get(reading.process().toString());
            if (view != null && canBePlanned(reading, view)) {
                ranks.put(reading, view);
            }
        }
        return ranks;
    }

    /** A user can create a mailbox that names the process of another user. */
    private boolean canBePlanned(RankReading reading, ProcessView process) {
        return MpiJobId.isPlanned(reading.counters().size())
                && process.user().equals(Integer.toString(reading.uid()))
                && process.homeSite().equals(inputs.site());
    }

    private static MpiJobId jobOf(RankReading reading) {
        RankCounters counters = reading.counters();
        return new MpiJobId(counters.job().toString(), reading.uid(), counters.size());
    }

    private static Map<ProcessKey, Use> uses(NodeReport own) {
        Map<ProcessKey, Use> uses = new HashMap<>();
        for (HomeReport home : own.homes()) {
            uses.put(
                    new ProcessKey(own.name(), home.pid()),
                    new Use(home.cpuPercent() / 100, home.aliveMillis() / 1e3, 0));
        }
        for (GuestReport guest : own.guests()) {
            double callingHome = guest.calls().waitPerSecond();
            uses.put(guest.key(), new Use(guest.cpuPercent() / 100, guest.residentMillis() / 1e3, callingHome));
        }
        return uses;
    }

    private record Interval(RankCounters before, RankCounters after, double seconds) {
        double rate(long from, long to) {
            return Math.clamp(((double) to - (double) from) / seconds, 0, MAX_RATE);
        }

        double part(ToLongFunction<RankCounters> nanos) {
            return Math.min(1, rate(nanos.applyAsLong(before), nanos.applyAsLong(after)) / 1e9);
        }

        List<RankSample.Peer> peers() {
            List<RankSample.Peer> peers = new ArrayList<>();
            after.traffic().forEach((rank, sent) -> {
                RankCounters.Traffic old = before.traffic().getOrDefault(rank, RankCounters.Traffic.NONE);
                if (rank >= 0 && sent.messages() > old.messages()) {
                    peers.add(new RankSample.Peer(
                            rank, rate(old.messages(), sent.messages()), rate(old.bytes(), sent.bytes())));
                }
            });
            return peers;
        }
    }

    private RankSample sample(Interval interval, ProcessView view, Use use, double otherLoad) {
        double computing = Math.max(0, use.cpu - interval.part(RankCounters::pollingNanos));
        // A rank that computes between a few polls has counted that time as waiting.
        double maxWaiting = Math.max(0, 1 - computing / Math.max(1, Math.rint(view.cpuDemand())));
        double waiting = Math.min(interval.part(RankCounters::waitingNanos), maxWaiting);
        double sending = Math.min(interval.part(RankCounters::sendingNanos), waiting);
        List<RankSample.Peer> peers = interval.peers();
        return new RankSample(
                interval.after.rank(),
                view.id(),
                inputs.self(),
                new RankTimes(computing, waiting, sending, Math.max(0, use.callingHome)),
                peers.stream().mapToDouble(RankSample.Peer::messages).sum(),
                peers,
                Math.max(0, view.cpuDemand()),
                view.bytes(),
                Math.max(0, use.ageSeconds),
                Math.max(0, otherLoad),
                stayReason(view));
    }

    private String stayReason(ProcessView rank) {
        if (!rank.stayReason().isEmpty()) {
            return PlainText.shortened(rank.stayReason(), MoveOrder.Motive.MAX_REASON_CHARS);
        }
        return rank.mayLeaveSite() ? OTHER_SITES : inputs.estimates().hasSpeedHold(rank.id()) ? HELD : "";
    }
}
