package org.fulcrum.runtime.api;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Preview of a drain: which programs would leave a node, where they would go, and which programs would stay.
 *
 * @param node name of the node
 * @param departures programs that would leave, in the order of their departure
 * @param blocked programs that cannot leave
 * @param deputies number of programs that already run on other nodes; their deputies stay on this node
 * @param seconds expected duration of the drain, seconds
 */
public record DrainPlan(
        String node, List<Departure> departures, List<BlockedProgram> blocked, int deputies, double seconds) {
    /**
     * A program that would leave.
     *
     * @param process key of the program
     * @param command command line of the program
     * @param to node that the program would go to
     * @param bytes memory of the program, bytes; a move transfers at most this amount
     */
    public record Departure(ProcessKey process, String command, String to, long bytes) {}

    /**
     * A program that would stay.
     *
     * @param process key of the program
     * @param command command line of the program
     * @param reason why the program cannot leave
     */
    public record BlockedProgram(ProcessKey process, String command, String reason) {}

    /** Copies the lists. */
    public DrainPlan {
        departures = List.copyOf(departures);
        blocked = List.copyOf(blocked);
    }

    /** Returns the maximum amount of memory that the drain transfers, bytes. */
    public long bytes() {
        return departures.stream().mapToLong(Departure::bytes).sum();
    }

    /** Returns this plan with the command lines and sizes that a snapshot has. A node plans with a min size. */
    public DrainPlan withCommandsOf(ClusterSnapshot snapshot) {
        Map<ProcessKey, String> lines = new HashMap<>();
        snapshot.processes().stream().filter(p -> !p.command().isEmpty()).forEach(p -> lines.put(p.key(), p.command()));
        return new DrainPlan(
                node,
                departures.stream()
                        .map(d -> new Departure(
                                d.process(),
                                lines.getOrDefault(d.process(), d.command()),
                                d.to(),
                                snapshot.process(d.process())
                                        .map(ProcessSnapshot::residentBytes)
                                        .filter(bytes -> bytes > 0)
                                        .orElse(d.bytes())))
                        .toList(),
                blocked.stream()
                        .map(b -> new BlockedProgram(
                                b.process(), lines.getOrDefault(b.process(), b.command()), b.reason()))
                        .toList(),
                deputies,
                seconds);
    }
}
