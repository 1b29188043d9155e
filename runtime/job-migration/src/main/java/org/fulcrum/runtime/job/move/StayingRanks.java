package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.copy.FrozenMember;
import org.fulcrum.runtime.job.family.MemberWorkers;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.deputy.HomeProcess;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.trace.TraceeEnded;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.MoveFailed;

/**
 * The ranks of MPI that stay on their hosts while their job gets a new home. Only their deputies move. All other
 * processes that are away come home first.
 *
 * @param target the next home; empty if it is not chosen yet
 */
record StayingRanks(JobContext context, Optional<String> target) {
    /** Returns whether a process is away, and may stay on its host. */
    boolean contains(int pid) {
        return !target.equals(Optional.of(Job.STORAGE))
                && context.managed(pid)
                        .map(ManagedProcess::away)
                        .filter(away -> canChangeHome(away.link()))
                        .isPresent()
                && context.home().isRank(pid)
                && !mapsDeletedFile(pid);
    }

    /** A node cannot be both the home and the host of a process. */
    private boolean canChangeHome(HostLink link) {
        return !target.equals(Optional.of(link.node()))
                && !context.moves().server().isFromOtherSite(link.stream())
                && link.hasCommonProtocol()
                && context.home()
                        .releaseOf(link.node())
                        .filter(NodeRelease::isSupported)
                        .isPresent();
    }

    /** A homecoming finds the files of the body by their paths, and the copy of a deleted file has another path. */
    private static boolean mapsDeletedFile(int pid) {
        try {
            return ProcFs.mappings(pid).stream().anyMatch(v -> v.fileBacked() && v.deleted() && !v.mailbox());
        } catch (IOException ended) {
            return true;
        }
    }

    /**
     * Stops the ranks among some processes and their deputies, at the same time.
     *
     * @param frozen receives each deputy, even if another one fails
     */
    void freeze(Collection<Integer> pids, Handover handover, Consumer<FrozenMember> frozen) throws MoveFailed {
        List<ManagedProcess> ranks = pids.stream()
                .filter(this::contains)
                .flatMap(pid -> context.managed(pid).stream())
                .toList();
        Optional<MoveFailed> failure = firstFailure(ranks, rank -> {
            try {
                freeze(rank, handover).ifPresent(frozen);
                return Optional.empty();
            } catch (MoveFailed e) {
                return Optional.of(rank.survives() ? e : ended(rank));
            } catch (TraceeEnded killed) {
                return Optional.of(ended(rank));
            }
        });
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private Optional<FrozenMember> freeze(ManagedProcess rank, Handover handover) throws MoveFailed {
        ProcessId id = ProcessId.of(rank.pid());
        handover.claim(id);
        JobFreeze.requireStoppable(id.pid());
        HomeProcess.CrashRecord record = handover.copy().recordOf(id);
        return context.deputies()
                .hold(rank, target.orElseThrow(), record, link -> handover.keepOpen(id, link))
                .map(held -> FrozenMember.ofDeputy(id, held.process(), record, held.slots(), held.offer()));
    }

    private static MoveFailed ended(ManagedProcess rank) {
        return new MoveFailed(
                Obstacle.BUSY.code(), "process " + rank.pid() + " has ended during the freeze; try again");
    }

    /** Claims the bodies for the deputies of a new copy, at the same time. */
    static void claim(JobContext context, Map<ProcessId, byte[]> bodyOffers) throws IOException {
        Optional<IOException> failure = firstFailure(List.copyOf(bodyOffers.entrySet()), offer -> {
            try {
                context.deputies().claim(offer.getKey(), offer.getValue());
                return Optional.empty();
            } catch (IOException e) {
                return Optional.of(e);
            }
        });
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private static <M, E extends Exception> Optional<E> firstFailure(List<M> members, Function<M, Optional<E>> work) {
        return MemberWorkers.map(members, MemberWorkers.MAX_THREADS, work).stream()
                .flatMap(Optional::stream)
                .findFirst();
    }
}
