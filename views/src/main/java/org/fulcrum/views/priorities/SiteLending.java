package org.fulcrum.views.priorities;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Finds who lends how much to whom. Remembers the guests that were pushed out. Does not use JavaFX. */
final class SiteLending {
    /** Time for which a guest that was pushed out is still counted. */
    static final Duration MEMORY = Duration.ofMinutes(10);

    /**
     * The programs of one site on the nodes of another.
     *
     * @param cpus CPUs that the guests use
     * @param leaving guests that are being pushed out now
     * @param pushedOut guests that were pushed out within {@link #MEMORY}
     */
    record Loan(String lender, String borrower, int guests, double cpus, long leaving, long pushedOut) {
        String describe() {
            return guests == 0
                    ? lender + " lends nothing to " + borrower
                    : String.format(
                            Locale.ROOT,
                            "%s lends %.1f CPUs to %s of %s",
                            lender,
                            cpus,
                            Formats.quantity(guests, "guest"),
                            borrower);
        }

        /** Returns an empty text if no guest has had to give way. */
        String describePushes() {
            return leaving > 0
                    ? lender + " is pushing out " + Formats.quantity(leaving, "guest")
                    : pushedOut == 0
                            ? ""
                            : lender + " has pushed out " + Formats.quantity(pushedOut, "guest") + " in the last "
                                    + MEMORY.toMinutes() + " min";
        }
    }

    /** Another site, with what it lends to the local site and borrows from it. */
    record Partner(SiteSnapshot site, Loan lent, Loan borrowed) {}

    private record Push(String lender, String borrower, Instant time, boolean hasEnded) {}

    private final Map<List<Object>, Push> pushes = new HashMap<>();

    /** Notes the guests that give way. Must get each snapshot, because snapshots soon forget a migration. */
    void apply(SnapshotIndex cluster) {
        Instant now = cluster.snapshot().takenAt();
        pushes.values()
                .removeIf(push -> !push.hasEnded || push.time.plus(MEMORY).isBefore(now));
        for (Activity move : cluster.snapshot().activities()) {
            Instant time = now.minusMillis(move.ageMillis());
            if (move.reason().startsWith(ReasonMarks.OF_PRIORITY)
                    && move.result().map(MoveResult::succeeded).orElse(true)
                    && time.plus(MEMORY).isAfter(now)) {
                pushes.put(
                        List.of(move.process(), move.id()),
                        new Push(
                                cluster.siteOf(move.from()).orElse(""),
                                cluster.siteOf(move.process().home()).orElse(""),
                                time,
                                move.result().isPresent()));
            }
        }
    }

    /** Returns the other sites in the order of their priority. */
    List<Partner> partners(SnapshotIndex cluster) {
        String local = cluster.localSite().orElse("");
        return cluster.sites().stream()
                .filter(site -> !site.local())
                .map(site -> new Partner(
                        site,
                        loan(cluster, site.name(), local, site.localProcessesThere()),
                        loan(cluster, local, site.name(), site.guestsHere())))
                .toList();
    }

    private Loan loan(SnapshotIndex cluster, String lender, String borrower, int guests) {
        double percent = guests == 0
                ? 0
                : cluster.nodes().stream()
                        .filter(node -> node.site().equals(lender))
                        .flatMap(node -> cluster.programsOn(node.name()).stream())
                        .filter(program -> cluster.siteOf(program.key().home()).equals(Optional.of(borrower)))
                        .mapToDouble(program -> Math.max(0, program.cpuPercent()))
                        .sum();
        List<Push> own = pushes.values().stream()
                .filter(push -> push.lender.equals(lender) && push.borrower.equals(borrower))
                .toList();
        long ended = own.stream().filter(Push::hasEnded).count();
        return new Loan(lender, borrower, guests, percent / 100, own.size() - ended, ended);
    }
}
