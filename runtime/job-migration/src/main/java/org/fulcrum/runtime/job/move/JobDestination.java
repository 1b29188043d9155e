package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.util.List;
import java.util.function.LongConsumer;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Relay;
import org.fulcrum.runtime.job.copy.FrozenJob;
import org.fulcrum.runtime.job.copy.HeadStart;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.examination.FileTarget;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.platform.JobUser;

/** Where one move takes its job: another node, or the checkpoint directory. Used by one thread at a time. */
public interface JobDestination extends FileTarget, AutoCloseable {
    /** Returns the name of the node, or {@link Job#STORAGE}. */
    String name();

    /** Returns whether the thread waits for an answer that has a timeout of its own. Any thread may ask. */
    boolean isWaiting();

    /** Returns whether the job continues at its home when the destination has its image. Such a move has no commit. */
    default boolean leavesJobAtHome() {
        return false;
    }

    /** Returns the findings about a job that needs this much further memory. A blocker ends the move. */
    List<Reason> offer(Job job, JobUser user, Reservation.Cpu cpu, long bytes) throws IOException;

    /** Returns why the destination could not rebuild the states of a job that still runs. */
    List<Reason> check(Examination running) throws IOException;

    /** Begins the move, whose first record is stored. May copy memory while the job runs. */
    void begin(Handover handover, JobPreflight preflight, MoveProgress progress) throws IOException;

    /** Precedes each freeze. Waits for the other parts of the job, if they must be frozen at the same time. */
    default void awaitPeers() throws IOException {}

    /** Follows each freeze. Returns the blockers of all parts that are frozen together. */
    default List<Reason> shareBlockers(List<Reason> own) throws IOException {
        return own;
    }

    /** Returns the parts of the frozen job that have arrived already. */
    HeadStart headStart(Examination frozen);

    /** Returns the size of the files in memory that have arrived already. */
    long earlyFileBytes();

    /** Takes the image of the job. */
    void receive(FrozenJob job, List<Relay> relays, LongConsumer progress) throws IOException;

    /** Waits until the destination could let the job continue, even after a restart. */
    void awaitPrepared() throws IOException;

    /** Reports the commit, and returns the state of the destination. */
    JobHandover commit(MoveRecord record) throws IOException;

    /** Returns the cause of a failure. The destination may know a better one. */
    String causeOf(Throwable failure);

    /** Gives up all work that is still going on. Precedes the end of the move. */
    void stop();

    /** Follows the end of the move. */
    void finish(MoveRecord last);

    @Override
    void close();
}
