package org.fulcrum.runtime.job;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalInt;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.platform.CapturedProcess;

/**
 * The steps that a feature adds to the phases of one move on one node. One object serves all phases of a build. The
 * phases from {@link #afterKept} on get a new object, and a later runtime may repeat them.
 */
public interface JobParticipant {
    /** Follows the start of a part, whose first process has not run anything of the job yet. */
    default void afterStart(int firstPid) throws IOException {}

    /** Precedes the first freeze at the old home. */
    default void beforeFreeze() {}

    /** Precedes the commit at the old home. */
    default void beforeCommit() {}

    /** Refuses a new copy before any participant has prepared something. */
    default void requireReady() throws IOException {}

    /** Prepares the process from which the keeper and all processes of the new copy descend. */
    default void beforeBuild(Agent ancestor) throws IOException {}

    /** Follows the creation of the keeper. All processes of the new copy inherit its restrictions. */
    default void confine(Agent ancestor, Agent keeper) throws IOException {}

    /** Receives what the image knows about the other parts of the job. */
    default void restoreRoutes(List<PartRoute> routes) {}

    /** Returns a captured process as it must be on this node. {@code oldProcessors} is empty if unknown. */
    default CapturedProcess adapt(CapturedProcess sent, BitSet oldProcessors) {
        return sent;
    }

    /** Returns the process that this participant has started beside the keeper. */
    default OptionalInt helperPid() {
        return OptionalInt.empty();
    }

    /** Follows the last process of the frozen new copy. Gets the keeper, and then each {@link #helperPid}. */
    default void afterBuild(int helperPid) throws IOException {}

    /** Precedes the record that marks the new copy as prepared. */
    default void beforePrepared() throws IOException {}

    /** Opens a descriptor from which the keeper reads its deadline. At most one participant may have a deadline. */
    default OptionalInt openDeadline() {
        return OptionalInt.empty();
    }

    /** Precedes the resume of the old copy, if the job stays. */
    default void afterKept(List<ProcessId> processes) throws IOException {}

    /** Precedes the resume of the new copy. */
    default void afterArrival(List<ProcessId> processes) throws IOException {}

    /** Follows the resume of either copy. */
    default void afterResume() {}

    /** Follows the job's departure, while the old copy still collects signals. */
    default void afterDeparture() {}

    /** Precedes the end of the old copy. */
    default void beforeDrop(List<ProcessId> processes) {}

    /** Follows the end of a new copy that has never run. */
    default void afterDiscard() {}
}
