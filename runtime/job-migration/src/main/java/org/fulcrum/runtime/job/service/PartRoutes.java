package org.fulcrum.runtime.job.service;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.core.residency.KnownCopies;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.PartRoute;
import org.fulcrum.runtime.job.move.Handover;
import org.fulcrum.runtime.job.move.Handovers;
import org.fulcrum.runtime.job.move.JobContext;
import org.fulcrum.runtime.job.move.JobLink;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.network.PartNetwork;
import org.fulcrum.runtime.job.network.PartPeers;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exchanges the routes between the parts on this node and their peers, and ends a part with its job. Thread-safe. */
final class PartRoutes implements PartPeers {
    private static final Logger LOG = LoggerFactory.getLogger(PartRoutes.class);
    private static final long CONNECT_TIMEOUT_NANOS = 1_000_000_000;
    private static final long POLL_NANOS = 1_000_000;
    private static final long FIRST_RETRY_NANOS = 20_000_000;
    private static final long MAX_RETRY_NANOS = 2_000_000_000;

    /** The first part and each other part ask each other at this interval, in case the report of an end was lost. */
    private static final int CHECK_INTERVAL_MILLIS = 10_000;

    private static final int MAX_FORWARDS = 4;
    private static final int MAX_KILL_ROUNDS = 100;

    private final JobContext context;
    private final Handovers handovers;
    private final MoveRecords records;
    private final PartNotices notices;
    private final Set<PartNetwork> watched = ConcurrentHashMap.newKeySet();
    private final Set<Pair> asking = ConcurrentHashMap.newKeySet();

    /** The networks whose parts end because a peer has ended. They need not report that. */
    private final Set<PartNetwork> ending = ConcurrentHashMap.newKeySet();

    private volatile boolean isClosed;

    private record Pair(PartNetwork network, int peer) {}

    PartRoutes(JobContext context, Handovers handovers, MoveRecords records) {
        this.context = context;
        this.handovers = handovers;
        this.records = records;
        notices = new PartNotices(context, handovers);
    }

    /** Continues with the networks of an earlier runtime. Must follow the takeover of its moves. */
    void takeOver() {
        for (PartNetwork network : context.networks().all()) {
            if (network.hasRun()) {
                announce(network);
            } else if (handovers.ofJob(network.job().id()).isEmpty()) {
                context.networks().remove(network);
            }
        }
    }

    @Override
    public void connect(PartNetwork network) {
        announce(network);
        long deadline = System.nanoTime() + CONNECT_TIMEOUT_NANOS;
        while (!PartNetwork.peersOf(network.job()).allMatch(network::isConnectedTo)
                && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** One other node may have the fault itself, so a second one is tried. */
    @Override
    public void requireOpenPort() throws JobRefused {
        new TunnelTrials(context)
                .requireAny(context.home().otherNodes().stream().limit(2).toList());
    }

    private void announce(PartNetwork network) {
        if (watched.add(network)) {
            PartNetwork.peersOf(network.job()).forEach(peer -> announce(new Pair(network, peer)));
            Thread.ofPlatform().daemon().name("part " + network.job().id()).start(() -> watch(network));
        }
    }

    private void announce(Pair pair) {
        if (asking.add(pair)) {
            Thread.ofPlatform()
                    .daemon()
                    .name("route " + pair.network.job().idOfPart(pair.peer))
                    .start(() -> {
                        try {
                            for (long pause = FIRST_RETRY_NANOS;
                                    !isClosed
                                            && !pair.network.isRemoved()
                                            && !hasCrashed(pair.network)
                                            && !exchange(pair);
                                    pause = Math.min(2 * pause, MAX_RETRY_NANOS)) {
                                LockSupport.parkNanos(pause);
                            }
                        } finally {
                            asking.remove(pair);
                        }
                    });
        }
    }

    /**
     * Returns whether the peer has answered. A part sends along a route only after the peer has stored the way back.
     */
    private boolean exchange(Pair pair) {
        PartNetwork network = pair.network;
        String peerId = network.job().idOfPart(pair.peer);
        try {
            JobMessage answer = ask(pair, new JobMessage.Announce(peerId, network.own(), false));
            if (answer instanceof JobMessage.Skipped && isSettled(network)) {
                answer = ask(pair, new JobMessage.Announce(peerId, network.own(), true));
            }
            return switch (answer) {
                case JobMessage.Announce peer -> accept(network, peer.route(), false) == KnownCopies.Answer.ACCEPTED;
                case JobMessage.PartEnded end ->
                    pair.peer != 0 && network.job().position() != 0 || end(network, end.isLost() || pair.peer != 0);
                default -> false;
            };
        } catch (IOException | RuntimeException e) {
            LOG.debug("job {} cannot reach its part {}: {}", network.job().label(), peerId, e.getMessage());
            return false;
        }
    }

    /** Asks the old home of a skipped copy. If an administrator has resumed the part there, this copy ends alone. */
    private boolean isSettled(PartNetwork network) throws IOException {
        MoveRecord arrival =
                records.get(network.own().moveId()).orElseThrow(() -> new IOException("its move has no record"));
        JobHandover oldHome = context.report(arrival);
        if (oldHome == JobHandover.KEPT) {
            LOG.error(
                    LogEvent.JOB_RESOLVED,
                    "ending the second copy of job {}, because an administrator has resumed the job on {}",
                    network.job().label(),
                    arrival.peer());
            context.home().left(network.job(), arrival.peer());
            context.networks().remove(network);
            arrival.copy().keeper().signal(SIGKILL);
        }
        return oldHome == JobHandover.LEFT;
    }

    /**
     * Sends a message to the present home of a peer. Tries the home of its last route first, and then searches the
     * site.
     */
    private JobMessage ask(Pair pair, JobMessage message) throws IOException {
        Job job = pair.network.job();
        String likely = routeOf(pair.network, pair.peer)
                .map(PartRoute::node)
                .orElse(job.parts().get(pair.peer).name());
        try {
            return follow(likely, message);
        } catch (IOException notThere) {
            return follow(context.home().locate(job.idOfPart(pair.peer)).orElseThrow(() -> notThere), message);
        }
    }

    private JobMessage follow(String first, JobMessage message) throws IOException {
        String node = first;
        for (int hop = 0; hop < MAX_FORWARDS && !node.isEmpty(); hop++) {
            try (JobLink link = context.connect(node)) {
                JobMessage answer = link.ask(message, JobMessage.class);
                if (!(answer instanceof JobMessage.Elsewhere elsewhere)) {
                    return answer;
                }
                node = elsewhere.node();
            }
        }
        throw new IOException("the part is not on " + first);
    }

    private static Optional<PartRoute> routeOf(PartNetwork network, int peer) {
        return network.routes().stream()
                .filter(route -> route.part() == peer && !route.isSkipped())
                .findFirst();
    }

    private static KnownCopies copiesOf(PartNetwork network, int peer) {
        Optional<PartRoute> last = routeOf(network, peer);
        return new KnownCopies(
                last.map(PartRoute::epoch).orElse(0L),
                last.map(PartRoute::moveId).orElse(""),
                network.routes().stream()
                        .filter(route -> route.part() == peer
                                && route.isSkipped()
                                && !last.map(PartRoute::moveId).equals(Optional.of(route.moveId())))
                        .map(PartRoute::moveId)
                        .collect(Collectors.toSet()));
    }

    private synchronized KnownCopies.Answer accept(PartNetwork network, PartRoute route, boolean isSettled) {
        KnownCopies.Answer answer = copiesOf(network, route.part()).answerTo(route.epoch(), route.moveId(), isSettled);
        if (answer == KnownCopies.Answer.ACCEPTED) {
            network.remember(List.of(route));
            context.networks().connect(network, route);
        }
        return answer;
    }

    JobMessage answer(JobMessage.Announce peer) throws IOException {
        Optional<PartNetwork> network = context.networks().ofRunning(peer.jobId());
        if (network.isEmpty()
                || hasCrashed(network.get())
                || handovers.ofJob(peer.jobId()).isEmpty()
                        && context.home().endOf(peer.jobId()).isPresent()) {
            return absence(peer.jobId());
        }
        Optional<String> newHome = newHomeOf(network.get());
        if (newHome.isPresent()) {
            return new JobMessage.Elsewhere(newHome.get());
        }
        return switch (accept(network.get(), peer.route(), peer.isSettled())) {
            case ACCEPTED ->
                new JobMessage.Announce(
                        network.get().job().idOfPart(peer.route().part()),
                        network.get().own(),
                        false);
            case SKIPPED -> new JobMessage.Skipped();
            case OUTDATED -> throw new IOException("a later copy of the part runs");
        };
    }

    /**
     * A copy that is handed over must not answer with its route. If two parts move at the same time, both new copies
     * would get the old route of the other one, and would never ask again.
     */
    private Optional<String> newHomeOf(PartNetwork network) {
        return handovers
                .ofJob(network.job().id())
                .map(Handover::record)
                .filter(move -> move.state() == JobHandover.HANDED_OVER || move.state() == JobHandover.LEFT)
                .map(MoveRecord::peer);
    }

    /** During a move, the list of jobs may name a copy as lost that runs at its new home. */
    private JobMessage absence(String partId) {
        Optional<Boolean> end =
                context.home().endOf(partId).filter(_ -> handovers.ofJob(partId).isEmpty());
        return end.<JobMessage>map(isLost -> new JobMessage.PartEnded(partId, isLost))
                .orElseGet(() -> new JobMessage.Elsewhere(records.lastOf(partId)
                        .filter(last -> !last.state().runs())
                        .map(MoveRecord::peer)
                        .orElse("")));
    }

    /** A part that is moving refuses, because its new copy would not know of the skipped copy. */
    JobMessage answer(JobMessage.Skip skip) throws IOException {
        return handovers
                .betweenMoves(
                        skip.jobId(),
                        Duration.ZERO,
                        () -> context.networks()
                                .ofRunning(skip.jobId())
                                .map(network -> skip(network, skip.copy()))
                                .orElseGet(() -> absence(skip.jobId())))
                .orElseThrow(() -> new IOException("that part is moving too; try again"));
    }

    private synchronized JobMessage skip(PartNetwork network, PartRoute copy) {
        if (!copiesOf(network, copy.part()).maySkip(copy.epoch())) {
            return new JobMessage.Failed("that part has already talked to the new copy");
        }
        network.remember(List.of(copy));
        return new JobMessage.Done();
    }

    /** Makes all peers skip the copy that a move may have created, so that the frozen copy on this node can resume. */
    void skipNewCopy(MoveRecord move) throws IOException {
        Optional<PartNetwork> network = context.networks().ofRunning(move.job().id());
        PartRoute copy = new PartRoute(
                move.job().position(), move.job().epoch() + 1, move.moveId(), context.self(), "", 0, true);
        for (int peer : network.stream()
                .flatMapToInt(own -> PartNetwork.peersOf(own.job()))
                .toArray()) {
            try {
                JobMessage unusedAnswer = ask(
                        new Pair(network.orElseThrow(), peer),
                        new JobMessage.Skip(move.job().idOfPart(peer), copy));
            } catch (IOException e) {
                throw new IOException(
                        "its part " + move.job().parts().get(peer).name() + " has not agreed: " + e.getMessage(), e);
            }
        }
    }

    JobMessage answer(JobMessage.PartEnded end) {
        Optional<PartNetwork> network = context.networks().ofRunning(end.jobId());
        network.ifPresent(own -> end(own, end.isLost()));
        return network.isPresent() ? new JobMessage.Done() : absence(end.jobId());
    }

    JobMessage answer(JobMessage.Listens report) throws IOException {
        return notices.answer(report).orElseGet(() -> absence(report.jobId()));
    }

    /**
     * Kills the processes of a part. Returns false if the part must wait; its next check then ends it.
     *
     * <p>A signal for the whole job can end a further part first. The job is not lost if its first process has ended
     * too. A paused first process must get its pending signals before that is decided.
     */
    private boolean end(PartNetwork network, boolean isLost) {
        Job job = network.job();
        boolean mayBeLost = isLost && job.position() == 0;
        if (mayBeLost && handovers.ofJob(job.id()).isPresent()) {
            return false;
        }
        return handovers
                .betweenMoves(job.id(), Duration.ZERO, () -> {
                    if (!network.isRemoved() && context.home().endOf(job.id()).isEmpty()) {
                        if (job.position() != 0) {
                            ending.add(network);
                        }
                        if (mayBeLost && ProcFs.isAlive(job.firstPid(), job.firstStartTicks())) {
                            context.home().lose(job);
                        }
                        kill(job);
                    }
                    return true;
                })
                .isPresent();
    }

    private void kill(Job job) {
        for (int round = 0; round < MAX_KILL_ROUNDS; round++) {
            List<ProcessId> living = context.home().members(job).stream()
                    .filter(pid -> ProcFs.realId(pid, "Uid").equals(Optional.of(job.uid())))
                    .map(ProcessId::of)
                    .filter(ProcessId::isAlive)
                    .toList();
            if (living.isEmpty()) {
                return;
            }
            living.forEach(process -> process.signal(SIGKILL));
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** The closing connections of such a copy must never reach the copies of a restart. */
    private boolean hasCrashed(PartNetwork network) {
        Job job = network.job();
        return job.isProtected()
                && records.arrivalOf(job)
                        .filter(arrival -> !arrival.copy().keeper().isAlive()
                                && records.waitStatus(arrival).isEmpty())
                        .isPresent()
                && context.home().endOf(job.id()).isEmpty();
    }

    /** Returns when the part has left or ended. */
    private void watch(PartNetwork network) {
        Job job = network.job();
        ProcessId first = new ProcessId(job.firstPid(), job.firstStartTicks());
        IntPredicate isPartner = peer -> job.position() == 0 || peer == 0;
        Runnable serverCheck = notices.checkFor(network, report -> ask(new Pair(network, 0), report));
        while (!isClosed && !network.isRemoved()) {
            if (!first.awaitEnd(CHECK_INTERVAL_MILLIS)) {
                if (handovers.ofJob(job.id()).isEmpty()) {
                    network.preventTimeouts(() -> context.home().members(job));
                    serverCheck.run();
                }
                PartNetwork.peersOf(job).filter(isPartner).forEach(peer -> announce(new Pair(network, peer)));
            } else if (handovers.ofJob(job.id()).isEmpty()
                    && !network.isRemoved()
                    && context.home().endOf(job.id()).isPresent()) {
                finish(
                        network,
                        PartNetwork.peersOf(job)
                                .filter(isPartner)
                                .filter(_ -> !ending.contains(network))
                                .toArray());
            } else if (hasCrashed(network)
                    && handovers.ofJob(job.id()).isEmpty()
                    && context.home().runningJobs().stream()
                            .noneMatch(other -> other.id().equals(job.id()) && other.epoch() == job.epoch())) {
                context.networks().remove(network);
            } else {
                LockSupport.parkNanos(FIRST_RETRY_NANOS);
            }
        }
        watched.remove(network);
        ending.remove(network);
    }

    /** As in any job, processes may outlive the first process of the first part. They lose the job network. */
    private void finish(PartNetwork network, int[] peers) {
        Job job = network.job();
        boolean isLost = job.position() != 0 || context.home().endOf(job.id()).orElse(false);
        for (int peer : peers) {
            Thread.ofPlatform().daemon().name("end " + job.idOfPart(peer)).start(() -> {
                try {
                    JobMessage unusedAnswer =
                            ask(new Pair(network, peer), new JobMessage.PartEnded(job.idOfPart(peer), isLost));
                } catch (IOException | RuntimeException e) {
                    LOG.debug("part {} must learn the end of its job later: {}", job.idOfPart(peer), e.getMessage());
                }
            });
        }
        if (job.position() != 0) {
            kill(job);
        }
        context.networks().remove(network);
    }

    void close() {
        isClosed = true;
    }
}
