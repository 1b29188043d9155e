package org.fulcrum.runtime.job.move;

import java.util.List;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.core.residency.LockRelease;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.job.PartRoute;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.job.family.EarlyFamily;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.job.store.CheckpointHome;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.remotestart.JobOwner;
import org.fulcrum.runtime.remotestart.JobTicket;

/**
 * The messages on a connection for job moves (docs/engineers/job-moves.md). Their names and fields are part of the
 * protocol.
 *
 * <p>A job can outlive an upgrade. So these messages cross between releases, and may only get appended fields:
 *
 * <pre>
 * refusing an old release  Greeting, Answer
 * a move in doubt          Report
 * the stub                 Signal, AwaitEnd, Elsewhere, Ended, Fetch, FileEnd
 * a relayed stream         Connect, and the packets of the pumps
 * any answer               Done, Failed
 * </pre>
 */
public sealed interface JobMessage {
    /**
     * Begins a move or its examination, and has no answer of its own. An {@link Offer} follows. If the sender is too
     * old, * the receiver refuses that offer without decoding it.
     */
    record Greeting(String from, NodeRelease release) implements JobMessage {}

    /** Asks whether the receiver accepts a job, and promises its memory. The answer is {@link Answer}. */
    record Offer(String from, Job job, JobUser user, Reservation.Cpu cpu, long bytes) implements JobMessage {}

    /**
     * Findings of the new home. A blocker ends the move.
     *
     * @param format what the new home can read in an image; only in its first answer
     */
    record Answer(List<Reason> reasons, List<String> format) implements JobMessage {}

    /** Begins a connection on which only {@link FindLock} and {@link FindFile} follow. Has no answer. */
    record Witness(JobUser user) implements JobMessage {}

    /** Frees a job from the streams of the receiver, as {@code --nohup} does. The answer is {@link Done}. */
    record Free(String jobId) implements JobMessage {}

    /** Asks whether the receiver sees a lock. The answer is {@link Found}. */
    record FindLock(String path, long offset) implements JobMessage {}

    /** Asks whether the receiver sees a file. The answer is {@link Found}. */
    record FindFile(String path) implements JobMessage {}

    /** Asks for the free room in scratch directories. The answer is {@link Rooms}. */
    record FindRoom(List<String> directories) implements JobMessage {}

    /** One result per directory that the sender has as a scratch directory. */
    record Rooms(List<FileCalls.Room> rooms) implements JobMessage {}

    /**
     * The answer to {@link FindLock} and {@link FindFile}.
     *
     * @param mount the sender's id for the mount of a directory that {@link FindFile} has named; else 0, as from
     *     release 0.4
     */
    record Found(boolean seen, long mount) implements JobMessage {
        Found(boolean seen) {
            this(seen, 0);
        }
    }

    /** Asks whether the receiver has equal files. The answer is {@link Compared}. */
    record Compare(List<FileIdentity> files) implements JobMessage {}

    /** One result per file. */
    record Compared(List<FileIdentity.Match> matches) implements JobMessage {}

    /** Asks whether the user can mount the images of containers with these servers. The answer is {@link Answer}. */
    record CheckImages(List<String> servers) implements JobMessage {}

    /** Announces a move. The answer is {@link Begun}. */
    record Begin(String moveId, ProcessTerms terms) implements JobMessage {}

    /** Asks the receiver to create processes for the rounds before the pause. The answer is {@link Begun}. */
    record Stage(EarlyFamily family, Clocks.Reading clocks) implements JobMessage {}

    /** Announces changes of the file in memory with this number. They follow like the content of a file. */
    record StageMemory(int number, String name) implements JobMessage {}

    /** Asks the receiver to create the next copy of a scratch file, without a name. The answer is {@link Found}. */
    record OpenScratch(String directory) implements JobMessage {}

    /** Like {@link StageMemory}, for the copy of a scratch file with this number. */
    record StageScratch(int number) implements JobMessage {}

    /** Has the token of the connections for the pages. */
    record Begun(String pagesToken) implements JobMessage {}

    /**
     * Announces the image of the frozen job. Its entries follow. The receiver sends {@link Done} before it takes the
     * first pages, and again when its copy is complete.
     *
     * @param isStaged whether the job is built on the processes of {@link Stage}
     * @param stagedFiles for each number of {@link StageMemory}, the index among the image's files, or -1
     * @param stagedScratch for each number of {@link StageScratch}, the path of the file, or an empty text
     */
    record Build(boolean isStaged, List<Integer> stagedFiles, List<String> stagedScratch) implements JobMessage {}

    /** An entry of an image that is read as a whole. Pages have their own connection. */
    record Entry(String name, byte[] bytes) implements JobMessage {}

    /** Ends the content of an entry. The size is negative if the file no longer exists. Release 0.2 sends no name. */
    record FileEnd(long size, String name) implements JobMessage {}

    /** The sender's stored state of a move. The answer is the receiver's state. */
    record Report(String moveId, JobHandover state) implements JobMessage {}

    /** A signal of a stub. The answer is {@link Done} or {@link Elsewhere}. */
    record Signal(String jobId, int signal, boolean toGroup) implements JobMessage {}

    /**
     * Signals that have reached the old home's copy after its capture. The answer is {@link Done} or {@link Elsewhere}.
     */
    record MemberSignals(String jobId, List<MemberSignal> signals) implements JobMessage {}

    /** A siginfo_t for one process. */
    record MemberSignal(int pidInJob, byte[] info) {}

    /** Waits for the end of a job. The answer is {@link Ended} or {@link Elsewhere}. */
    record AwaitEnd(String jobId) implements JobMessage {}

    /** Waits for the end of the processes that have outlived a job's first process. The answer is {@link Ended}. */
    record AwaitSurvivors(String jobId) implements JobMessage {}

    /** The job is not on the sender. The name of its next home is empty if the sender does not know it. */
    record Elsewhere(String node) implements JobMessage {}

    /**
     * The job's status of wait(2), and the scratch directories that still exist, with their entries. {@link Fetch} and
     * {@link Done} follow.
     *
     * @param hasSurvivors whether processes of the job still run, so that the files may change again
     * @param failure why the files cannot be listed; else empty
     */
    record Ended(
            int waitStatus, List<String> directories, List<ScratchEntry> scratch, boolean hasSurvivors, String failure)
            implements JobMessage {}

    /** Asks for the content of a scratch file. */
    record Fetch(String path) implements JobMessage {}

    /** Connects the two pumps of a relay. Their packets follow. */
    record Connect(String relayId) implements JobMessage {}

    /**
     * Asks for the part that would start on the receiver. The answer is {@link Described}. The receiver tests its
     * tunnel to the node {@code peer}.
     */
    record Describe(Job job, String peer) implements JobMessage {}

    /** The answer to {@link Describe}. Release 0.4 requires {@code knowsAllocations} to be true. */
    record Described(Part part, boolean knowsAllocations) implements JobMessage {}

    /** Creates the network of a job's first part, for a caller on the sender. The answer is {@link Expected}. */
    record ExpectFirstPart(Job job, JobOwner owner, String callerNode) implements JobMessage {}

    /** The answer to {@link ExpectFirstPart}. */
    record Expected(JobTicket ticket) implements JobMessage {}

    /**
     * Starts a further part, with the secret of the job's remote shell. The answer is {@link Answer}, with warnings.
     */
    record StartPart(Job job, JobOwner owner, ProcessTerms terms, String secret) implements JobMessage {}

    /**
     * Gives the part with an id the route of a peer. The answer is that part's own route, {@link Skipped},
     * {@link PartEnded} or {@link Elsewhere}. See {@code KnownCopies} for {@code isSettled}.
     */
    record Announce(String jobId, PartRoute route, boolean isSettled) implements JobMessage {}

    /**
     * The sender's end of a trial tunnel. The answer is the receiver's end, and both then send {@link Done}. Since
     * release 0.4.
     */
    record TunnelEnd(String host, int vni) implements JobMessage {}

    /** The announced copy gets no route. */
    record Skipped() implements JobMessage {}

    /** Makes the part with an id skip a copy of a peer. The answer is {@link Done} or {@link Elsewhere}. */
    record Skip(String jobId, PartRoute copy) implements JobMessage {}

    /**
     * Another part has ended, so the part with this id must end. As a first message, it has the answer {@link Done}.
     */
    record PartEnded(String jobId, boolean isLost) implements JobMessage {}

    /**
     * Reports to the first part that no client can reach a server of the job. The answer is {@link Done} or
     * {@link Elsewhere}.
     */
    record Listens(String jobId, String host, int port) implements JobMessage {}

    /**
     * Puts a further part below a keeper and a guard. The answer is {@link Done} or {@link PartRefused}.
     *
     * @param isLate whether the part's programs may have started
     */
    record GuardPart(String jobId, Protection wanted, boolean isLate) implements JobMessage {}

    /** Begins a checkpoint of a further part. {@link Done}, each {@link Barrier} and {@link PartLabel} follow. */
    record JoinCheckpoint(String jobId, CheckpointHome home) implements JobMessage {}

    /** A further part has reached the next step of a checkpoint. The answer has the blockers of all parts. */
    record Barrier(List<Reason> blockers) implements JobMessage {}

    /** The encoded label of a further part's image. The answer {@link Done} follows the commit. */
    record PartLabel(byte[] label) implements JobMessage {}

    /** Builds a further part from its encoded label. The answer is {@link PartBuilt}. */
    record RestartPart(byte[] label, CheckpointHome home, boolean allowsCpuMismatch) implements JobMessage {}

    /** The route of a part that is built and frozen. */
    record PartBuilt(PartRoute route) implements JobMessage {}

    /** The routes of all parts. The answer {@link Done} gets another one after the commit, which is answered too. */
    record Routes(List<PartRoute> routes) implements JobMessage {}

    /** Replaces any message of a common checkpoint or restart, and ends it for all parts. */
    record PartRefused(Reason blocker) implements JobMessage {}

    /**
     * Asks the part with an id not to run while another part has released its file locks. The answer is
     * {@link PauseAnswer}. Since release 0.5.
     *
     * @param isTrial whether the sender only asks if a pause will be possible
     */
    record Pause(String jobId, LockRelease release, boolean isTrial) implements JobMessage {}

    /** The answer to {@link Pause}. */
    record PauseAnswer(PartPauses.Answer answer) implements JobMessage {}

    /**
     * Asks for the receiver's state of a move, and changes nothing. The answer is {@link Report}. Since release 0.5.
     */
    record FindMove(String moveId) implements JobMessage {}

    /** A step has succeeded. */
    record Done() implements JobMessage {}

    /** Replaces any answer. The sender then closes the connection. */
    record Failed(String cause) implements JobMessage {}
}
