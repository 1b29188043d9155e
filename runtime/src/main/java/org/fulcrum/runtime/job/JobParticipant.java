package org.fulcrum.runtime.job;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.platform.CapturedProcess;

/**
 * A manager besides Fulcrum, such as a batch system, in the phases of one move on one node. The defaults describe a job
 * without such a manager.
 */
public interface JobParticipant {
    /** Takes no part. */
    JobParticipant NONE = new JobParticipant() {};

    /** Returns whether the participant reports the job's end to its caller, so that the job needs no stub. */
    default boolean standsInForJob() {
        return false;
    }

    /** Returns the participant's processes that have the job's output open, but write nothing once the job has left. */
    default Set<Integer> standIns() {
        return Set.of();
    }

    /** Returns whether the job gets the limits of its control groups again at its new home. */
    default boolean keepsLimits() {
        return false;
    }

    /** Returns the memory that the job may have at its new home; 0 for no limit. */
    default long memoryLimitBytes() {
        return 0;
    }

    /**
     * Returns a process with the mounts that the participant has given the job at its first home, if these are not the
     * node's.
     */
    default OptionalInt mountModel() {
        return OptionalInt.empty();
    }

    /** Returns whether the participant creates a local file at each home of the job. */
    default boolean provides(String path) {
        return false;
    }

    /** Returns a test for the scratch directories that the participant has created for other jobs. */
    default Predicate<String> directoriesOfOtherJobs() {
        return _ -> false;
    }

    /** Prepares the process from which the keeper and all processes of the new copy descend. */
    default void beforeBuild(Agent ancestor) throws IOException {}

    /** Returns a captured process as it must be on this node. */
    default CapturedProcess adapt(CapturedProcess sent) {
        return sent;
    }

    /**
     * Follows the last process of the new copy, which is still frozen. Gets the keeper, and then the guard of a
     * protected job.
     */
    default void afterBuild(int helperPid) throws IOException {}

    /**
     * Returns whether the participant may end a job in order to start it again. The node must then confirm the end of a
     * protected job.
     */
    default boolean mayRestartJob() {
        return false;
    }

    /**
     * Returns whether the last bytes of a file before an offset are the participant's own output, which a rollback may
     * remove.
     */
    default boolean hasWrittenLast(UserAgent agent, String path, long end) {
        return false;
    }

    /**
     * A program of the participant that starts tasks on other nodes, and the script that replaces it in a job network.
     */
    record TaskStarter(Path program, String name, String script) {}

    /** Returns the program that a part must not use itself. */
    default Optional<TaskStarter> taskStarter() throws IOException {
        return Optional.empty();
    }

    /** Follows the start of a part, whose first process has not run anything of the job yet. */
    default void afterStart(int firstPid) throws IOException {}
}
