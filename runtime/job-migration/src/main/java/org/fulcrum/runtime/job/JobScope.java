package org.fulcrum.runtime.job;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.network.NetworkNamespace;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.platform.Vma;

/**
 * The facts about a job and its move that an inventory needs.
 *
 * @param model a process with the namespaces and restrictions that a job may have
 * @param mountModel a process with the mounts and the root directory that a job may have
 * @param outputName name of the file that receives the output after {@code --nohup}
 * @param relayPrefix start of the ids of new relays
 * @param link the job network of a part
 * @param ownsMailbox tests whether a mapping of a process is its own mailbox
 * @param standIns searches for the {@link BatchSystem#standIns}
 * @param ownOrderAnswers returns the answer for a process that waits for an order for this job
 *     ({@link WaitingCommands})
 * @param staysOnNode whether the job continues on this node, and needs its image only after a crash
 * @param isFrozen whether all processes are frozen, so that a state may be taken out and put back
 */
public record JobScope(
        int firstPid,
        JobUser user,
        int model,
        int mountModel,
        List<String> scratchDirectories,
        boolean nohup,
        ResetRules resets,
        String outputName,
        String relayPrefix,
        Optional<PartLink> link,
        BiPredicate<Integer, Vma> ownsMailbox,
        Supplier<Set<Integer>> standIns,
        IntFunction<Optional<String>> ownOrderAnswers,
        boolean staysOnNode,
        boolean isFrozen) {
    /** Returns whether a path is in a scratch directory. */
    public boolean isScratch(String path) {
        return scratchDirectories.stream().anyMatch(directory -> FileCalls.isIn(path, directory));
    }

    /** Returns the namespace of the job's sockets. */
    public NetworkNamespace network() {
        return link.map(PartLink::namespace).orElseGet(NetworkNamespace::ofNode);
    }
}
