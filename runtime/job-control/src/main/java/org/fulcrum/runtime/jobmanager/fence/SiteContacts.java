package org.fulcrum.runtime.jobmanager.fence;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.job.JobName;
import org.fulcrum.runtime.core.residency.FenceVerdict;

/**
 * The contact of this node with the nodes of its site, at one moment.
 *
 * @param answering the nodes with recent news, including this node
 * @param silentMillis the age of the news of the other nodes that are still members
 * @param offNodes the nodes that are off for maintenance
 */
public record SiteContacts(
        Set<String> answering, Map<String, Long> silentMillis, List<NodeLoss> outages, List<String> offNodes) {
    /** The archivists record an outage within this time, in milliseconds. */
    private static final long RECORDING_MILLIS = 30_000;

    FenceVerdict verdictOn(String node, List<ListedCheckpoint> checkpoints, boolean sparesUnprotected) {
        Optional<NodeLoss> outage =
                outages.stream().filter(loss -> loss.node().equals(node)).findFirst();
        List<NodeLoss.Program> programs = outage.map(NodeLoss::unreachable).orElse(List.of());
        boolean hasOtherPrograms =
                programs.size() + outage.map(loss -> loss.programs().size()).orElse(0) >= NodeLoss.MAX_PROGRAMS
                        || programs.stream()
                                .anyMatch(program -> program.job().isEmpty()
                                        || !program.key().home().equals(node));
        // A process that has only just started has no id of a job. Its job has further processes.
        Set<String> jobs = programs.stream()
                .flatMap(program -> program.job().stream())
                .map(JobName::id)
                .filter(id -> !id.isEmpty())
                .collect(Collectors.toSet());
        Map<String, FenceVerdict.Copy> copies = new HashMap<>();
        for (ListedCheckpoint checkpoint : checkpoints) {
            checkpoint
                    .copyOn(node)
                    .ifPresent(copy -> copies.put(checkpoint.label().job().id(), copy));
        }
        return FenceVerdict.of(
                new FenceVerdict.Suspect(contactWith(node, outage.isPresent()), jobs, hasOtherPrograms, copies),
                answering.size(),
                absentCount(),
                sparesUnprotected);
    }

    private FenceVerdict.Contact contactWith(String node, boolean hasOutage) {
        if (answering.contains(node)) {
            return FenceVerdict.Contact.ANSWERS;
        }
        if (hasOutage) {
            return FenceVerdict.Contact.LOST;
        }
        return silentMillis.getOrDefault(node, Long.MAX_VALUE) < RECORDING_MILLIS
                ? FenceVerdict.Contact.DOUBTFUL
                : FenceVerdict.Contact.UNKNOWN;
    }

    /** A node that was off may have booted in the other half of the network, so it counts too. */
    private int absentCount() {
        Set<String> absent = new HashSet<>(silentMillis.keySet());
        outages.forEach(outage -> absent.add(outage.node()));
        absent.addAll(offNodes);
        absent.removeAll(answering);
        return absent.size();
    }
}
