package org.fulcrum.runtime.move;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.core.balance.MoveLimits;
import org.fulcrum.runtime.guest.GuestRestraint;
import org.fulcrum.runtime.mailbox.MailLane;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.mailbox.RankReading;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.runtime.move.rules.Peers;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.platform.SiteUser;

/** An engine for tests. It stores processes and sends requests to its peers like a real engine, but moves nothing. */
public final class ScriptedEngine implements Engine {
    private final Map<ProcessKey, RankReading> ranks = new ConcurrentHashMap<>();
    /** Pids of the processes that have more rights than their users. */
    public final Set<Integer> privileged = ConcurrentHashMap.newKeySet();

    /** Size of the files that each process maps and that a node lacks, by the name of the node. */
    public final Map<String, Long> missingFileBytes = new ConcurrentHashMap<>();

    /** Processes whose home is this node. */
    public final CopyOnWriteArrayList<ProcessStatus> homes = new CopyOnWriteArrayList<>();

    /** Bodies that this node hosts. */
    public final CopyOnWriteArrayList<GuestProcess> guests = new CopyOnWriteArrayList<>();

    /** Each ordered move ends when this future is complete. */
    public final CompletableFuture<Void> movesMayEnd = new CompletableFuture<>();

    public volatile boolean closed;
    /** Reason why this node accepts no guests; empty if it accepts them. */
    public volatile Optional<String> guestRefusal = Optional.empty();

    private final String self;
    private final int uid;
    private final Peers peers;
    private volatile Consumer<Engine> listener = engine -> {};

    public ScriptedEngine(String self, int uid, Peers peers) {
        this.self = self;
        this.uid = uid;
        this.peers = peers;
    }

    public static ProcessStatus process(String home, int pid, int uid, String node, Optional<MoveCost> lastMove) {
        return process(home, pid, uid, node, home.equals(node) ? Residency.AT_HOME : Residency.AWAY, lastMove);
    }

    public static ProcessStatus process(
            String home, int pid, int uid, String node, Residency residency, Optional<MoveCost> lastMove) {
        int moves = lastMove.isPresent() ? 1 : 0;
        return new ProcessStatus(
                new ProcessKey(home, pid),
                uid,
                node,
                residency,
                moves,
                moves,
                0,
                0,
                Optional.empty(),
                lastMove,
                ProcessTerms.DEFAULT,
                "");
    }

    @Override
    public ProcessKey register(int pid, int callerUid, ProcessTerms.Change terms) throws OperatorException {
        if (pid == 1) {
            throw new OperatorException("not-yours", "process 1 belongs to root");
        }
        homes.add(withTerms(ProcessTerms.DEFAULT.with(terms), process(self, pid, uid, self, Optional.empty())));
        listener.accept(this);
        return new ProcessKey(self, pid);
    }

    private static ProcessStatus withTerms(ProcessTerms terms, ProcessStatus p) {
        return new ProcessStatus(
                p.key(),
                p.uid(),
                p.node(),
                p.residency(),
                p.epoch(),
                p.moves(),
                p.forwardedCalls(),
                p.homecomings(),
                p.lastHomecomingCause(),
                p.lastMove(),
                terms,
                p.command());
    }

    @Override
    public MailboxLocation locateMailbox(MailboxQuery query) {
        return MailboxLocation.of(MailboxLocation.Code.UNKNOWN);
    }

    @Override
    public List<MailLane> mailLanes() {
        return List.of();
    }

    /** Makes a process an MPI rank, or replaces its counters. */
    public void setRank(RankReading rank) {
        ranks.put(rank.process(), rank);
    }

    @Override
    public List<RankReading> ranks(Predicate<ProcessKey> isWanted) {
        return ranks.values().stream()
                .filter(rank -> isWanted.test(rank.process()))
                .toList();
    }

    @Override
    public Path mailboxDirectory(int pid) {
        return Path.of("/run/fulcrum/dicom/0");
    }

    @Override
    public ProcessTerms changeTerms(int pid, int callerUid, ProcessTerms.Change change) throws OperatorException {
        ProcessStatus old = homes.stream()
                .filter(p -> p.key().pid() == pid)
                .findFirst()
                .orElseThrow(() -> new OperatorException("unknown-process", "no process " + pid));
        if (callerUid != 0 && change.rootOnlyReason(old.terms()).isPresent()) {
            throw new OperatorException(
                    "not-root", change.rootOnlyReason(old.terms()).get());
        }
        ProcessStatus next = withTerms(old.terms().with(change), old);
        homes.replaceAll(p -> p.equals(old) ? next : p);
        listener.accept(this);
        return next.terms();
    }

    @Override
    public void onNewDescendant(Consumer<ProcessKey> children) {}

    @Override
    public List<ProcessStatus> homeProcesses() {
        return homes;
    }

    @Override
    public Optional<ProcessStatus> homeProcess(int pid) {
        return homes.stream().filter(home -> home.key().pid() == pid).findFirst();
    }

    @Override
    public List<GuestProcess> guests() {
        return guests;
    }

    @Override
    public void setGuestCheck(Function<Reservation.Request, Optional<String>> check) {}

    @Override
    public void setGuestRefusal(Optional<String> reason) {
        guestRefusal = reason;
    }

    @Override
    public String cancel(int pid, String by, boolean isOperator) throws OperatorException {
        throw new OperatorException("not-moving", "no move of process " + pid + " is in progress");
    }

    @Override
    public void setReadings(Function<String, NodeReading> readings) {}

    @Override
    public void setLimits(Supplier<MoveLimits> limits) {}

    @Override
    public Verdict explain(int pid, Optional<String> node, boolean measures) throws OperatorException {
        List<Reason> reasons = node.isEmpty()
                ? List.of()
                : peers.reserve(node.get(), request(pid)).reasons();
        return Verdict.of(reasons, 1_000_000, 12.5);
    }

    @Override
    public CompletableFuture<MoveResult> moveUnprivileged(int pid, String node, MoveOrder order) {
        return move(pid, node, order);
    }

    @Override
    public CompletableFuture<MoveResult> move(int pid, String node, MoveOrder order) {
        if (homes.stream()
                .anyMatch(home -> home.key().pid() == pid && home.node().equals(node))) {
            Reason alreadyThere = Reason.blocker("there-already", "it is on " + node + " already");
            return CompletableFuture.completedFuture(new MoveResult.Refused(List.of(alreadyThere)));
        }
        try {
            Reservation.Reply reply = peers.reserve(node, request(pid));
            if (!reply.accepted()) {
                return CompletableFuture.completedFuture(new MoveResult.Refused(reply.reasons()));
            }
        } catch (OperatorException unreachable) {
            Reason reason = Reason.blocker(unreachable.code(), String.valueOf(unreachable.getMessage()));
            return CompletableFuture.completedFuture(new MoveResult.Refused(List.of(reason)));
        }
        MoveCost cost = new MoveCost(self, node, 1_000_000, 40, 12.5);
        return movesMayEnd.thenApply(nothing -> {
            homes.replaceAll(p -> p.key().pid() == pid ? process(self, pid, uid, node, Optional.of(cost)) : p);
            listener.accept(this);
            return new MoveResult.Moved(cost);
        });
    }

    private Reservation.Request request(int pid) {
        return new Reservation.Request(
                new ProcessKey(self, pid),
                0,
                1_000_000,
                uid,
                new Reservation.Cpu(List.of("avx2"), List.of(), false),
                Optional.empty(),
                "test");
    }

    @Override
    public Reservation.Reply reserve(Reservation.Request request) {
        List<Reason> reasons = request.process().pid() == 666
                ? List.of(Reason.blocker("no-memory", "node " + self + " has no room"))
                : List.of();
        return new Reservation.Reply(reasons, "127.0.0.1", 7801, "");
    }

    @Override
    public boolean isPrivileged(int pid) {
        return privileged.contains(pid);
    }

    @Override
    public long missingFileBytes(int pid, String node) {
        return missingFileBytes.getOrDefault(node, 0L);
    }

    @Override
    public FileIdentity.Match compareFile(SiteUser user, FileIdentity file) {
        return FileIdentity.Match.SAME;
    }

    @Override
    public CpuFeatures cpuNeeds(int pid) {
        return CpuFeatures.of(List.of("avx2"));
    }

    @Override
    public List<Activity> activities() {
        return List.of();
    }

    @Override
    public void onChange(Consumer<Engine> newListener) {
        listener = newListener;
    }

    @Override
    public void stop(boolean ownStayAway) {
        closed = true;
    }

    @Override
    public void onMoveEnd(BiConsumer<String, MoveResult> listener) {}

    @Override
    public void onEndedMove(Consumer<EndedMove> listener) {}

    @Override
    public long forwardedCalls() {
        return 0;
    }

    @Override
    public long lostProcesses() {
        return 0;
    }

    @Override
    public void restrain(ProcessKey guest, GuestRestraint restraint) {}

    @Override
    public int arrivingGuests() {
        return 0;
    }
}
