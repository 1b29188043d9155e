package org.fulcrum.runtime.job;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;

/** Answers questions about the batch system that manages one job. The defaults describe a job without one. */
public interface BatchSystem {
    BatchSystem NONE = new BatchSystem() {};

    /** Returns the steps of the batch system for one move or start. */
    default JobParticipant participant() {
        return new JobParticipant() {};
    }

    /** Returns whether the batch system reports the job's end to its caller, so that the job needs no stub. */
    default boolean standsInForJob() {
        return false;
    }

    /**
     * Returns the batch system's processes that have the job's output open, but write nothing once the job has left.
     */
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
     * Returns a process with the mounts that the batch system has given the job at its first home, if these are not the
     * node's.
     */
    default OptionalInt mountModel() {
        return OptionalInt.empty();
    }

    /** Returns whether the batch system creates a local file at each home of the job. */
    default boolean provides(String path) {
        return false;
    }

    /** Returns a test for the scratch directories that the batch system has created for other jobs. */
    default Predicate<String> directoriesOfOtherJobs() {
        return _ -> false;
    }

    /**
     * Returns whether the batch system may end a job in order to start it again. The node must then confirm the end of
     * a protected job.
     */
    default boolean mayRestartJob() {
        return false;
    }

    /** Returns whether the first part of a multi-node job hibernates only after the other parts have answered. */
    default boolean storesFirstPartLast() {
        return false;
    }

    /**
     * Returns whether the last bytes of a file before an offset are the batch system's own output, which a rollback may
     * remove.
     */
    default boolean hasWrittenLast(UserAgent agent, String path, long end) {
        return false;
    }

    /**
     * A process of a frozen part.
     *
     * @param mainThread the registers of its first thread
     * @param hasConnection whether the process has a TCP connection
     */
    record FrozenProcess(int pid, Registers mainThread, BooleanSupplier hasConnection) {}

    /** Adds a blocker if the batch system's programs in a frozen part could not restart from this moment. */
    default void checkRestart(List<FrozenProcess> processes, PartLink link, JobFindings findings) {}

    /** Returns whether the tasks of a part descend from orphans that lack the job's variables. */
    default boolean hasUnmarkedOrphans() {
        return false;
    }

    /** Returns the advice for a user who needs the job without a job network. */
    default String withoutNetwork() {
        return "start the job without --nodes";
    }

    /** Lets an agent of root enter the mounts that the batch system has prepared for the job on this node, if any. */
    default void enterMounts(Agent root) throws IOException {}

    /**
     * The files that the batch system needs in a job network.
     *
     * @param files the content of each file by its name, with one character per byte
     * @param client the file that runs instead of each replaced program, with the program's name as its first argument
     * @param replaced the path of each program that a part must not use itself, by its name
     */
    record Tools(Map<String, String> files, String client, Map<String, Path> replaced) {}

    /** Returns the files for a part of the job. */
    default Optional<Tools> tools() throws IOException {
        return Optional.empty();
    }
}
