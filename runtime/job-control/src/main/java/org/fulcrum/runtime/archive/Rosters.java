package org.fulcrum.runtime.archive;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;

/** The latest rosters that an archivist has received. Not thread-safe. */
final class Rosters {
    private final Map<String, Roster> byNode = new HashMap<>();

    void add(Roster roster) {
        if (byNode.size() >= MemberTable.MAX_MEMBERS) {
            byNode.clear();
        }
        byNode.put(roster.node(), roster);
    }

    /** Returns the roster that belongs to a report. After a reboot, other processes have the same pids. */
    Optional<Roster> of(NodeReport report) {
        return Optional.ofNullable(byNode.get(report.name()))
                .filter(roster -> roster.incarnation() == report.incarnation());
    }

    /** Returns whether the node of a report is the home of a job. */
    boolean isHome(NodeReport report, String jobId) {
        return of(report)
                .filter(roster -> roster.jobs().stream()
                        .anyMatch(entry -> entry.job().id().equals(jobId)))
                .isPresent();
    }

    /** Returns a process of a report with its job. */
    StoredProgram program(NodeReport report, HomeReport home) {
        return new StoredProgram(
                report.name(),
                home.pid(),
                home.uid(),
                home.user(),
                home.command(),
                of(report)
                        .flatMap(roster -> roster.jobOf(home.pid(), home.uid()))
                        .orElse(null));
    }
}
