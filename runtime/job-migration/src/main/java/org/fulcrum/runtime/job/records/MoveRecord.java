package org.fulcrum.runtime.job.records;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.caller.Pumps;
import org.fulcrum.runtime.job.copy.FrozenCopy;
import org.fulcrum.runtime.job.copy.InPlace;
import org.fulcrum.runtime.job.copy.NewFamily;
import org.fulcrum.runtime.job.scratch.ReturnState;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.platform.JobUser;

/**
 * The state of one move of a job, as one node stores it.
 *
 * @param peer the other node, or {@link Job#STORAGE}
 * @param job the job as this node sees it
 * @param image the name in the checkpoint directory, if that is the peer; else empty
 */
public record MoveRecord(
        String moveId,
        JobHandover state,
        String peer,
        Job job,
        JobUser user,
        ProcessTerms terms,
        Copy copy,
        String image) {
    /**
     * Facts about this node's copy of the job.
     *
     * @param movedSignals mask of the signals that were pending in the first process
     * @param scratch at the first home, the entries that have moved with the job, or are in its latest checkpoint
     * @param namedPaths those of the entries that the job has named
     * @param errorFile at the first home, the path of the job's standard error if that is a file; else empty
     * @param returned at the first home, one element if the return of the files needs the owner's attention
     * @param boot identifies the boot of the machine in which the copy has existed
     * @param inPlace one element in both records of a job that is rebuilt on its first home
     * @param survivorsHome at the first home, the node from which the files must return a second time; else empty
     * @param mailboxes the addresses of the processes that have left
     */
    public record Copy(
            ProcessId keeper,
            List<FrozenCopy.Locks> locks,
            long movedSignals,
            List<ScratchEntry> scratch,
            List<String> namedPaths,
            String errorFile,
            List<ReturnState> returned,
            String boot,
            List<InPlace> inPlace,
            String survivorsHome,
            List<String> mailboxes) {
        public static Copy of(ProcessId keeper, List<FrozenCopy.Locks> locks) {
            return new Copy(
                    keeper,
                    locks,
                    0,
                    List.of(),
                    List.of(),
                    "",
                    List.of(),
                    ProcFs.currentBoot(),
                    List.of(),
                    "",
                    List.of());
        }

        public Copy with(ReturnState outcome) {
            return new Copy(
                    keeper,
                    locks,
                    movedSignals,
                    scratch,
                    namedPaths,
                    errorFile,
                    List.of(outcome),
                    boot,
                    inPlace,
                    survivorsHome,
                    mailboxes);
        }

        /** Returns these facts with the entries that the next return of the files compares. */
        public Copy withScratch(List<ScratchEntry> entries, String homeOfSurvivors) {
            return new Copy(
                    keeper,
                    locks,
                    movedSignals,
                    entries,
                    namedPaths,
                    errorFile,
                    returned,
                    boot,
                    inPlace,
                    homeOfSurvivors,
                    mailboxes);
        }

        /** Returns these facts about a copy that was rebuilt in place, and has died. */
        Copy withCrash(long millis) {
            return new Copy(
                    keeper,
                    locks,
                    movedSignals,
                    scratch,
                    namedPaths,
                    errorFile,
                    returned,
                    boot,
                    inPlace.stream().map(facts -> facts.withCrash(millis)).toList(),
                    survivorsHome,
                    mailboxes);
        }

        /** Returns the time of {@link #withCrash}; 0 without a crash. */
        public long crashMillis() {
            return inPlace.stream().mapToLong(InPlace::crashMillis).sum();
        }

        /** Returns the facts about the copy that replaces this copy in place. */
        public Copy rebuiltAs(ProcessId newKeeper, List<FrozenCopy.Locks> newLocks) {
            return new Copy(newKeeper, newLocks, 0, scratch, List.of(), "", List.of(), boot, inPlace, "", List.of());
        }
    }

    /** Checks the id, because it becomes a part of paths. */
    public MoveRecord {
        if (!moveId.matches("[A-Za-z0-9-]{1,100}")) {
            throw new IllegalArgumentException("invalid id of a move");
        }
    }

    public MoveRecord with(JobHandover next) {
        return new MoveRecord(moveId, next, peer, job, user, terms, copy, image);
    }

    public MoveRecord with(Job here, Copy facts) {
        return new MoveRecord(moveId, state, peer, here, user, terms, facts, image);
    }

    /** Returns whether the job is only frozen for a checkpoint, and stays at its home. */
    public boolean isCheckpoint() {
        return peer.equals(Job.CHECKPOINT);
    }

    /** Returns whether this move only gives the job a guard on its first home. */
    public boolean isInPlace() {
        return !copy.inPlace.isEmpty();
    }

    public ProcessId firstProcess() {
        return new ProcessId(job.firstPid(), job.firstStartTicks());
    }

    /** Returns whether the job has left its first home, where its first process must then stand in for it. */
    public boolean leavesFirstHome() {
        return state == JobHandover.LEFT && job.keeperPid() == 0;
    }

    /** Returns a new id for a move of a job. */
    public static String newId(String jobId) {
        return jobId + "-" + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
    }

    public Pumps.Owner pumpOwner() {
        return new Pumps.Owner(moveId, job, user);
    }

    /** Returns the directories that this node has created for the job, by the paths that the job sees. */
    public Map<String, String> scratchPlaces(List<String> scratchDirectories) {
        Map<String, String> places = new TreeMap<>();
        scratchDirectories.forEach(directory -> places.put(directory, NewFamily.privateDirectory(directory, moveId)));
        places.values().removeIf(place -> state.isOfOldHome() || !Files.exists(Path.of(place)));
        return places;
    }
}
