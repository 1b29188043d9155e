package org.fulcrum.runtime.slurm.requeue.forecast;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.slurm.AccountLimits;
import org.fulcrum.runtime.slurm.PartitionAccess;
import org.fulcrum.runtime.slurm.SiteReservations;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.SlurmPartition;
import org.fulcrum.runtime.slurm.SlurmSettings;

/**
 * Decides whether Slurm will start a running job again as soon as the job has room, if the job is requeued now. Does no
 * I/O. runtime/job-control/requeue-risks.md lists all causes.
 */
public record NextStart(SlurmJob job, Plan plan, Facts facts) {
    /** Slurm plans a job without a time limit for one year. */
    private static final long UNLIMITED_SECONDS = Duration.ofDays(365).toSeconds();

    /** Why the job is requeued. */
    public enum Purpose {
        /** The job must continue at once on another node. */
        MIGRATION,
        /** The job is stored, and must continue when its node is back. */
        REBOOT,
        /** An administrator wants the job stored, even if it must wait. */
        STORAGE,
        /** The job is stored until a person resumes it. */
        HOLD
    }

    /**
     * The intended requeue. Nodes have their names in Slurm.
     *
     * @param node the node that the job leaves
     * @param closesNode whether that node accepts no jobs afterwards
     * @param target the node that replaces it; empty for any node
     * @param pause max time until the job can start again
     */
    public record Plan(Purpose purpose, String node, boolean closesNode, Optional<String> target, Duration pause) {}

    /**
     * The state of the cluster.
     *
     * @param partition the job's partition
     * @param streamObstacle why the job's user cannot open one of its standard streams by name
     * @param rivalReason the reason for which one of the job's {@link Rivals} waits
     * @param placeholderRefusal why Slurm would refuse the placeholder that keeps the job's turn
     * @param partitionSetting see {@link PartitionAccess#settingAgainst}
     * @param exceededLimit see {@link AccountLimits#against}
     */
    public record Facts(
            long nowSeconds,
            SlurmSettings settings,
            Optional<SlurmPartition> partition,
            List<SlurmNode> nodes,
            SiteReservations reservations,
            Optional<String> streamObstacle,
            Optional<String> rivalReason,
            Optional<String> placeholderRefusal,
            Optional<String> partitionSetting,
            Optional<String> exceededLimit) {}

    /** Returns the blockers and warnings. Each text continues a sentence about the job, and ends with a remedy. */
    public List<Reason> findings() {
        Stream<Reason> harms =
                Stream.of(closedStream(), deadline(), droppedLicences()).flatMap(Optional::stream);
        Stream<Reason> delays = Stream.of(hold(), partition(), admission(), reservation(), turn())
                .flatMap(Optional::stream)
                .flatMap(cause -> switch (plan.purpose) {
                    case MIGRATION, REBOOT ->
                        Stream.of(cause.withText("would not start again, because " + cause.text()));
                    case STORAGE -> Stream.of(Obstacle.SLURM.warning("may stay stored, because " + cause.text()));
                    case HOLD -> Stream.empty();
                });
        return Stream.of(harms, delays, unexpectedWait().stream())
                .flatMap(found -> found)
                .toList();
    }

    /** Nextflow submits with --no-requeue, and fails a task that has been pending again for 270 s. */
    private Optional<Reason> unexpectedWait() {
        String text =
                "was submitted with --no-requeue, so a workflow manager may take it for failed while it is stored";
        if (job.isRequeueable() || !facts.settings.requeuesByDefault()) {
            return Optional.empty();
        }
        return switch (plan.purpose) {
            case MIGRATION -> Optional.empty();
            case REBOOT ->
                Optional.of(ObstacleKind.NO_REQUEUE.blocker(
                        text + "; let the job end, or run `scontrol update JobId=" + job.handle() + " Requeue=1`"));
            case STORAGE, HOLD -> Optional.of(Obstacle.SLURM.warning(text));
        };
    }

    private Optional<Reason> closedStream() {
        return facts.streamObstacle.map(cause -> ObstacleKind.CLOSED_STREAM.blocker(
                "would fail at its next start, because Slurm opens its standard streams by name, and " + cause
                        + "; restore that path"));
    }

    /** A pending job has its whole limit until the handover lowers it, and Slurm may check the deadline before that. */
    private Optional<Reason> deadline() {
        SlurmJob.Times times = job.times();
        return Optional.of(ObstacleKind.DEADLINE.blocker(
                        "could be cancelled after a requeue, because its time limit no longer fits before its deadline; run `scontrol update JobId="
                                + job.handle() + " Deadline=TIME`"))
                .filter(_ -> times.deadlineSeconds() != 0
                        && startSeconds() + 60 * times.limitMinutes() > times.deadlineSeconds());
    }

    private Optional<Reason> droppedLicences() {
        return Optional.of(
                        ObstacleKind.DROPPED_LICENCES.blocker(
                                "would lose its licences in a requeue, which is a fault of Slurm 25.05 to 25.11.6; upgrade Slurm"))
                .filter(_ -> !job.demands().licences().isEmpty() && facts.settings.dropsLicences());
    }

    private Optional<Reason> hold() {
        return Optional.of(ObstacleKind.HELD.blocker(
                        "an administrator holds it; run `scontrol release " + job.handle() + "`"))
                .filter(_ -> job.showsAdminHold());
    }

    private Optional<Reason> partition() {
        return facts.partition
                .filter(partition -> !partition.startsJobs())
                .map(partition -> ObstacleKind.CLOSED_PARTITION.blocker("the partition " + partition.name()
                        + " is closed; run `scontrol update PartitionName=" + partition.name() + " State=UP`"));
    }

    private Optional<Reason> admission() {
        return facts.partitionSetting
                .map(setting -> ObstacleKind.PARTITION_LIMIT.blocker(
                        "the partition " + job.demands().partition() + " now has " + setting + "; change that setting"))
                .or(() -> facts.exceededLimit.map(
                        limit -> ObstacleKind.ACCOUNT_LIMIT.blocker(limit + "; let the job end, or raise that limit")));
    }

    private long startSeconds() {
        return facts.nowSeconds + plan.pause.toSeconds();
    }

    private Stream<SlurmNode> nodesOfPartition() {
        return facts.nodes.stream()
                .filter(node -> node.partitions().contains(job.demands().partition()));
    }

    /** Returns the nodes on which the job must start. Empty if Slurm may choose. */
    private Stream<String> certainNodes() {
        if (plan.purpose == Purpose.REBOOT) {
            return job.nodes().stream();
        }
        Stream<String> partners = nodesOfPartition()
                .filter(node -> job.isOn(node.name()) && !node.name().equals(plan.node) && !node.isDrained())
                .map(SlurmNode::name);
        return plan.target.isEmpty() ? Stream.empty() : Stream.concat(plan.target.stream(), partners);
    }

    private Optional<Reason> reservation() {
        List<Optional<String>> conflicts =
                nodesOfPartition().map(node -> conflictOn(node.name())).toList();
        boolean hasEnoughNodes = conflicts.stream().filter(Optional::isEmpty).count()
                >= job.demands().nodeCount();
        return Stream.concat(certainNodes().map(this::conflictOn), hasEnoughNodes ? Stream.empty() : conflicts.stream())
                .flatMap(Optional::stream)
                .findFirst()
                .map(name -> ObstacleKind.RESERVATION_AHEAD.blocker(
                        "after a pause of up to " + Math.ceilDiv(plan.pause.toSeconds(), 60)
                                + " min, its remaining time would overlap the reservation " + name
                                + "; let the job end, or lower its time limit"));
    }

    /** Returns the name of a reservation that keeps the job off a node. A pending job's limit has whole minutes. */
    public Optional<String> conflictOn(String node) {
        long presentEnd = job.times().endSeconds();
        long nextEnd =
                startSeconds() + (presentEnd == 0 ? UNLIMITED_SECONDS : 60 * job.leftMinutes(facts.nowSeconds * 1000));
        // A kept room overlaps all other reservations, so the job would take the time of one that follows it now.
        boolean keepsRoom = plan.purpose == Purpose.REBOOT && presentEnd != 0;
        return facts.reservations
                .overlapping(node, facts.nowSeconds, nextEnd)
                .filter(entry -> entry.isMaintenance()
                        || keepsRoom && entry.startSeconds() >= presentEnd && !entry.isOfFulcrum())
                .map(SiteReservations.Entry::name)
                .findFirst();
    }

    /** The placeholder of a migration must stay off the job's next nodes, where its end would delay the job. */
    private Optional<Reason> turn() {
        long openNodes = nodesOfPartition()
                .filter(node -> !node.isClosed() && node.responds())
                .filter(node -> !(plan.closesNode && node.name().equals(plan.node)))
                .count();
        Optional<String> obstacle = facts.placeholderRefusal
                .map(cause -> "Slurm refuses a placeholder job (" + cause + ")")
                .or(() -> Optional.of("the partition has no further open node for a placeholder job")
                        .filter(_ -> plan.purpose == Purpose.MIGRATION
                                && openNodes <= job.demands().nodeCount()));
        return facts.rivalReason.flatMap(
                reason -> obstacle.map(cause -> ObstacleKind.LOST_TURN.blocker("a job that waits for " + reason
                        + " would take its turn, and " + cause + "; let the job end, or hold the jobs that wait")));
    }
}
