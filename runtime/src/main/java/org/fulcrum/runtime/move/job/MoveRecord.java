package org.fulcrum.runtime.move.job;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.linux.job.NewFamily;
import org.fulcrum.runtime.linux.job.ProcessId;
import org.fulcrum.runtime.platform.job.JobUser;
import org.fulcrum.runtime.platform.job.ReturnState;
import org.fulcrum.runtime.platform.job.ScratchEntry;

/**
 * The state of one move of a job, as one node stores it.
 *
 * @param peer the other node
 * @param job the job as this node sees it
 */
public record MoveRecord(
        String moveId, JobHandover state, String peer, Job job, JobUser user, ProcessTerms terms, Copy copy) {
    /**
     * Facts about this node's copy of the job.
     *
     * @param movedSignals mask of the signals that were pending in the first process
     * @param scratch at the first home, the entries that have moved with the job
     * @param namedPaths those of the entries that the job has named
     * @param errorFile at the first home, the path of the job's standard error if that is a file; else empty
     * @param returned at the first home, one element if the return of the files needs the owner's attention
     */
    public record Copy(
            ProcessId keeper,
            List<FrozenCopy.Locks> locks,
            long movedSignals,
            List<ScratchEntry> scratch,
            List<String> namedPaths,
            String errorFile,
            List<ReturnState> returned) {
        static Copy of(ProcessId keeper, List<FrozenCopy.Locks> locks) {
            return new Copy(keeper, locks, 0, List.of(), List.of(), "", List.of());
        }

        Copy with(ReturnState outcome) {
            return new Copy(keeper, locks, movedSignals, scratch, namedPaths, errorFile, List.of(outcome));
        }
    }

    /** Checks the id, because it becomes a part of paths. */
    public MoveRecord {
        if (!moveId.matches("[A-Za-z0-9-]{1,100}")) {
            throw new IllegalArgumentException("invalid id of a move");
        }
    }

    MoveRecord with(JobHandover next) {
        return new MoveRecord(moveId, next, peer, job, user, terms, copy);
    }

    MoveRecord with(Job here, Copy facts) {
        return new MoveRecord(moveId, state, peer, here, user, terms, facts);
    }

    ProcessId firstProcess() {
        return new ProcessId(job.firstPid(), job.firstStartTicks());
    }

    /**
     * Returns whether the job's first process on this node has become a stub, which may have ended since. A job of
     * Slurm has a proxy instead.
     */
    boolean hasStub() {
        return state == JobHandover.LEFT && job.keeperPid() == 0 && !job.isOfSlurm();
    }

    /** Returns the directories that this node has created for the job, by the paths that the job sees. */
    Map<String, String> scratchPlaces(List<String> scratchDirectories) {
        Map<String, String> places = new TreeMap<>();
        scratchDirectories.forEach(directory -> places.put(directory, NewFamily.privateDirectory(directory, moveId)));
        places.values().removeIf(place -> state.isOfOldHome() || !Files.exists(Path.of(place)));
        return places;
    }
}
