package org.fulcrum.runtime.sim;

import org.fulcrum.runtime.core.balance.HomeStay;
import org.fulcrum.runtime.core.balance.JobAutomation;
import org.fulcrum.runtime.core.balance.ProcessView;

/**
 * A job that has started. Used only by the simulation's thread. {@link SimNode} and {@link Simulation} update the
 * location of the process.
 */
final class SimProcess {
    /** Memory of a process directly after its start, in bytes. */
    static final long FIRST_BYTES = 8_000_000;

    /** A job whose calls home would take this time per second of work moves as a whole. */
    private static final double MANY_CALLS_SECONDS = 0.25;

    /** Whether a move gives the job a new home. */
    final boolean movesWhole;

    JobGenerator.Job job;
    Scenario.Node home;
    private final String id;
    int node;
    boolean moving;
    double arrivedAt;
    double workDone;
    double rate;
    long bytes;
    int moves;
    int homecomings;

    /** Work after which the process forks next, in seconds; infinite while the process is at home. */
    double nextFork = Double.POSITIVE_INFINITY;

    double endedAt = Double.NaN;

    SimProcess(JobGenerator.Job job, Scenario.Node home, double now, JobAutomation jobMoves) {
        movesWhole = jobMoves.allows(job.behavior().hasBestHome())
                && (job.behavior().isScript() || job.homeSecondsPerSecond() >= MANY_CALLS_SECONDS);
        this.job = job;
        this.home = home;
        id = home.name() + ":" + job.number();
        arrivedAt = now;
        workDone = job.doneBefore();
        bytes = workDone > 0 ? job.bytes() : Math.min(FIRST_BYTES, job.bytes());
    }

    String id() {
        return id;
    }

    boolean isAway() {
        return node != job.node();
    }

    /** Returns the process as its node sees it: with the work done so far, but without the work that is left. */
    ProcessView view(double now) {
        long residentMillis = Math.round((now - arrivedAt) * 1000);
        return new ProcessView(
                id,
                home.name(),
                home.site(),
                job.user(),
                job.kind(),
                job.cpu(),
                bytesToMove(),
                movesWhole ? 0 : job.homeSecondsPerSecond(),
                workDone,
                residentMillis,
                stayReason(residentMillis),
                job.mayLeaveSite() && !movesWhole);
    }

    long bytesToMove() {
        return bytes + job.behavior().libraryBytes();
    }

    /** Notes that the process runs on a node from now on. */
    void arrive(int newNode, double now) {
        node = newNode;
        arrivedAt = now;
        double interval = job.behavior().forkSeconds();
        nextFork = isAway() ? (Math.floor(workDone / interval) + 1) * interval : Double.POSITIVE_INFINITY;
    }

    private String stayReason(long residentMillis) {
        if (isAway() || movesWhole) {
            return "";
        }
        return job.behavior().isScript() ? HomeStay.CHILDREN_WORK : HomeStay.reason(homecomings, residentMillis);
    }
}
