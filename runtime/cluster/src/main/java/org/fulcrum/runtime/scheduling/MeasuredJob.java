package org.fulcrum.runtime.scheduling;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.core.balance.NodeView;
import org.fulcrum.runtime.core.balance.ProcessView;
import org.fulcrum.runtime.linux.proc.ProcFs;

/**
 * A job of this node with its figures. The balance sees it as one process.
 *
 * @param managed the reports of those of its processes that the node manages
 */
record MeasuredJob(JobSteering.Candidate job, JobActivity activity, List<HomeReport> managed) {
    /** Returns whether all its processes are at home, and may move automatically. */
    boolean isMovable() {
        return first().isPresent()
                && managed.stream()
                        .allMatch(home -> home.residency() == Residency.AT_HOME
                                && home.terms().automatic());
    }

    /** Returns whether moves of its processes would not help. */
    boolean needsItsHome() {
        return activity.forks() || activity.callsOften();
    }

    /** Returns the job as one process. */
    ProcessView viewOn(NodeView node) {
        HomeReport first = first().orElseThrow();
        return new ProcessView(
                job.id(),
                node.name(),
                node.site(),
                Integer.toString(first.uid()),
                NodeViews.processClass(first.terms()),
                activity.demandOn(node),
                job.members().stream().mapToLong(ProcFs::privateBytes).sum(),
                0,
                activity.workedSeconds(),
                first.aliveMillis(),
                "",
                false);
    }

    private Optional<HomeReport> first() {
        return managed.stream().filter(home -> home.pid() == job.firstPid()).findFirst();
    }
}
