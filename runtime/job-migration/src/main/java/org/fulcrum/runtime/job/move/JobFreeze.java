package org.fulcrum.runtime.job.move;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.core.residency.ResidencyMachine;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.container.ApptainerProcesses;
import org.fulcrum.runtime.job.copy.FrozenMember;
import org.fulcrum.runtime.job.family.MemberWorkers;
import org.fulcrum.runtime.job.network.PartNetwork;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.mailbox.JobMailboxes;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.rules.Preflight;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Freezes all processes of a job, including those that it creates meanwhile. Closing resumes those that are still
 * traced.
 */
final class JobFreeze implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JobFreeze.class);
    private static final int MAX_ROUNDS = 100;
    private static final long POLL_NANOS = 10_000_000;
    private static final int EXIT_TIMEOUT_MILLIS = 1_000;

    private final JobContext context;
    private final Handover handover;
    private final JobMailboxes mailboxes;
    private final StayingRanks stayingRanks;
    private Optional<PartNetwork> closedNetwork = Optional.empty();
    private final Map<Integer, FrozenMember> frozen = new LinkedHashMap<>();

    /** The frozen deputies that have no place in the order of {@link #frozen} yet. */
    private final Map<Integer, FrozenMember> deputies = new ConcurrentHashMap<>();

    JobFreeze(JobContext context, Handover handover) {
        this.context = context;
        this.handover = handover;
        mailboxes = context.mailboxesOf(handover.record());
        stayingRanks = new StayingRanks(context, Optional.of(handover.record().peer()));
    }

    /** Brings the processes home that are away and cannot stay there, while the others still run. */
    void gather() throws MoveFailed {
        Set<Integer> members = context.home().members(handover.record().job());
        members.forEach(pid -> handover.claim(ProcessId.of(pid)));
        for (int pid : members) {
            settle(pid);
        }
    }

    /** Returns when a process is at home, or is a rank that stays on its host and is not moving. */
    private void settle(int pid) throws MoveFailed {
        Optional<ManagedProcess> managed = context.managed(pid);
        while (managed.isPresent() && managed.get().state().needsHost()) {
            if (managed.get().state() != ResidencyMachine.State.AWAY) {
                LockSupport.parkNanos(POLL_NANOS);
            } else if (stayingRanks.contains(pid)) {
                return;
            } else {
                MoveResult result = context.bringHome().apply(pid).join();
                if (!result.succeeded() && managed.get().state() == ResidencyMachine.State.AWAY) {
                    throw new MoveFailed("not-now", "process " + pid + " must come home first: " + result.describe());
                }
            }
        }
    }

    /**
     * Returns all processes of the job, when each of them is frozen or a zombie. No packet of a job network passes
     * then.
     */
    Set<Integer> freeze() throws MoveFailed {
        Set<Integer> earlier = Set.of();
        for (int round = 0; round < MAX_ROUNDS; round++) {
            Set<Integer> members = context.home().members(handover.record().job());
            if (members.equals(earlier)) {
                closedNetwork = context.networkOf(handover.record().job());
                closedNetwork.ifPresent(network -> network.close(frozen.keySet()));
                return members;
            }
            freezeDeputies(members);
            // Parents come first: after vfork(2), a parent stops only when its child has started a program.
            for (List<Integer> generation : ProcFs.generations(members)) {
                freezeTogether(generation);
            }
            earlier = members;
        }
        throw new MoveFailed(
                Obstacle.BUSY.code(), "the job creates processes faster than they can be frozen; try again");
    }

    private void freezeDeputies(Collection<Integer> pids) throws MoveFailed {
        stayingRanks.freeze(pids, handover, deputy -> deputies.put(deputy.pid(), deputy));
    }

    static void requireStoppable(int pid) throws MoveFailed {
        Optional<Reason> blocker = Preflight.stopBlocker(pid);
        if (blocker.isPresent()) {
            throw new MoveFailed(blocker.get().code(), blocker.get().text());
        }
    }

    private void freezeTogether(List<Integer> pids) throws MoveFailed {
        List<ProcessId> running = new ArrayList<>();
        for (int pid : pids) {
            ProcessId process = ProcessId.of(pid);
            if (!frozen.containsKey(pid)
                    && ProcFs.hasFirstThread(pid, process.startTicks())
                    && !ApptainerProcesses.isServer(pid)
                    && !takeDeputy(process)) {
                running.add(process);
            }
        }
        for (ProcessId process : running) {
            requireStoppable(process.pid());
        }
        Map<Integer, FrozenMember> stopped = new ConcurrentSkipListMap<>();
        try {
            MemberWorkers.forEach(
                    running, process -> stop(process).ifPresent(member -> stopped.put(process.pid(), member)));
        } finally {
            frozen.putAll(stopped);
        }
    }

    /** Claims a process. Returns false if it is no deputy, and so must still be frozen. */
    private boolean takeDeputy(ProcessId process) throws MoveFailed {
        int pid = process.pid();
        handover.claim(process);
        while (!deputies.containsKey(pid)
                && context.managed(pid)
                        .filter(found -> found.state().needsHost())
                        .isPresent()) {
            settle(pid);
            freezeDeputies(List.of(pid));
        }
        FrozenMember deputy = deputies.remove(pid);
        if (deputy != null) {
            frozen.put(pid, deputy);
        }
        return deputy != null;
    }

    /** Returns empty if the process has ended. */
    private Optional<FrozenMember> stop(ProcessId process) {
        try {
            return Optional.of(new FrozenMember(
                    process.pid(), handover.copy().recordOf(process), () -> mailboxes.seal(process.pid())));
        } catch (RuntimeException e) {
            if (!process.awaitEnd(EXIT_TIMEOUT_MILLIS)) {
                throw e;
            }
            handover.copy().recordOf(process).clearUndo();
            return Optional.empty();
        }
    }

    /** Returns the frozen processes, parents first. */
    List<FrozenMember> members() {
        return List.copyOf(frozen.values());
    }

    /** Returns the registers with which the first threads have stopped, by their pids. */
    Map<Integer, Registers> mainThreads() {
        Map<Integer, Registers> threads = new LinkedHashMap<>();
        frozen.forEach((pid, member) -> member.mainThread().ifPresent(registers -> threads.put(pid, registers)));
        return threads;
    }

    /** Hands the processes over to their {@code FrozenCopy}. */
    void leaveWaiting() {
        closedNetwork = Optional.empty();
        List<FrozenMember> all = members();
        frozen.clear();
        MemberWorkers.forEach(all, FrozenMember::leaveWaiting);
    }

    @Override
    public void close() {
        try {
            closedNetwork.ifPresent(network -> {
                network.open();
                network.wake(frozen.keySet());
            });
        } catch (RuntimeException e) {
            LOG.debug("the job network must open from its record", e);
        }
        frozen.putAll(deputies);
        deputies.clear();
        mailboxes.unseal(members().stream().map(FrozenMember::id).toList());
        MemberWorkers.forEach(members(), member -> {
            try {
                member.thaw();
            } catch (RuntimeException e) {
                LOG.debug("process {} must resume from its record", member.pid(), e);
            }
        });
        frozen.clear();
    }
}
