package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.runtime.input.NodeList;
import org.fulcrum.runtime.linux.proc.KernelText;

/**
 * The reservations of nodes that are not Fulcrum's own. Slurm does not protect them from a reservation with
 * {@code OVERLAP}.
 */
public record SiteReservations(List<Entry> entries) {
    /** One reservation. Its times are in seconds since 1970. */
    public record Entry(String name, Set<String> nodes, long startSeconds, long endSeconds, boolean isMaintenance) {
        /** Returns whether the reservation serves a stored job or a rolling reboot. */
        public boolean isOfFulcrum() {
            return name.startsWith("fulcrum-");
        }
    }

    /** Asks the controller. */
    public static SiteReservations read(SlurmController slurm) throws IOException {
        return parse(slurm.run("scontrol", "--oneliner", "show", "reservation"));
    }

    static SiteReservations parse(String output) {
        return new SiteReservations(output.lines()
                .map(SlurmNode::fieldsOf)
                .filter(fields -> !fields.getOrDefault("Nodes", "").matches("|\\(null\\)"))
                .map(fields -> new Entry(
                        fields.getOrDefault("ReservationName", ""),
                        Set.copyOf(NodeList.expand(fields.getOrDefault("Nodes", ""))),
                        KernelText.number(fields.getOrDefault("StartTime", "")).orElse(0),
                        KernelText.number(fields.getOrDefault("EndTime", "")).orElse(Long.MAX_VALUE),
                        SlurmNode.words(fields.getOrDefault("Flags", "")).contains("MAINT")))
                .filter(entry -> !entry.name.startsWith(BatchProxy.reservationOf("j-")))
                .toList());
    }

    /**
     * Returns the name of a reservation that has a node, or some of its cores, before a job's end. {@code endSeconds}
     * is 0 for a job without a limit.
     */
    public Optional<String> conflict(String node, long nowSeconds, long endSeconds) {
        return overlapping(node, nowSeconds, endSeconds).map(Entry::name).findFirst();
    }

    /** Returns all reservations that {@link #conflict}. */
    public Stream<Entry> overlapping(String node, long nowSeconds, long endSeconds) {
        return entries.stream()
                .filter(entry -> entry.nodes.contains(node)
                        && entry.endSeconds > nowSeconds
                        && (endSeconds == 0 || entry.startSeconds < endSeconds));
    }

    /** Throws the first {@link #conflict} of some nodes. */
    public void requireFree(List<String> nodes, long nowSeconds, long endSeconds) throws SlurmException {
        for (String node : nodes) {
            Optional<String> name = conflict(node, nowSeconds, endSeconds);
            if (name.isPresent()) {
                throw new SlurmException(node + " belongs to the reservation " + name.get());
            }
        }
    }
}
