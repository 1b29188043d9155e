package org.fulcrum.runtime.slurm.requeue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.examination.FileOpening;
import org.fulcrum.runtime.member.access.SystemAccounts;
import org.fulcrum.runtime.security.Account;
import org.fulcrum.runtime.slurm.AccountLimits;
import org.fulcrum.runtime.slurm.JobStreams;
import org.fulcrum.runtime.slurm.PartitionAccess;
import org.fulcrum.runtime.slurm.Placeholder;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmPartition;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.requeue.forecast.HandoverTimes;
import org.fulcrum.runtime.slurm.requeue.forecast.NextStart;
import org.fulcrum.runtime.slurm.requeue.forecast.Rivals;
import org.fulcrum.runtime.slurm.requeue.ticket.SideFiles;

/**
 * Collects the facts for {@link NextStart}. Asks the controller, and changes nothing.
 *
 * @param maxAge applies to the answers about the whole cluster
 */
record NextStartCheck(RequeueFacts context, RequeueCheck check, Duration maxAge) {
    /** From this release on, Slurm creates the missing directories of a job's output. */
    private static final int RELEASE_WITH_DIRECTORIES = 2302;

    private static final SystemAccounts USERS = new SystemAccounts();

    /**
     * Returns the forecast for a destination, or for any other node.
     *
     * @param downtime max time for which the node is down in a reboot; zero outside of reboots
     */
    NextStart forecast(Optional<String> destination, MoveCause cause, Duration downtime) throws IOException {
        NextStart.Plan plan = plan(destination, cause, downtime);
        SlurmJob job = check.slurmJob();
        ClusterFacts cluster = context.cluster();
        SlurmSettings settings = cluster.settings().get(ClusterFacts.SHARED_AGE);
        long nowMillis = context.clock().epochMillis();
        // A job that a person resumes may wait for any cause.
        boolean mustStart = plan.purpose() != NextStart.Purpose.HOLD;
        // A job keeps its licences in the reservation of a reboot.
        Optional<String> rival = mustStart && Rivals.arePossible(job)
                ? Rivals.firstReason(job, cluster.pending().get(maxAge), plan.purpose() != NextStart.Purpose.REBOOT)
                : Optional.empty();
        Optional<SlurmPartition> partition = cluster.partitions().get(maxAge).stream()
                .filter(found -> found.name().equals(job.demands().partition()))
                .findFirst();
        return new NextStart(
                job,
                plan,
                new NextStart.Facts(
                        nowMillis / 1000,
                        settings,
                        partition,
                        cluster.nodes().get(maxAge),
                        cluster.reservations().get(maxAge),
                        check.job().position() == 0
                                ? context.openingObstacle(check.job(), openings(settings))
                                : Optional.empty(),
                        rival,
                        rival.isPresent() && context.mayTestSubmissions()
                                ? placeholder(job.leftMinutes(nowMillis)).refusalAsOwner()
                                : Optional.empty(),
                        mustStart && partition.isPresent()
                                ? new PartitionAccess(
                                                context.slurm(),
                                                settings,
                                                job,
                                                check.job().user(),
                                                this::groups)
                                        .settingAgainst(partition.get())
                                : Optional.empty(),
                        mustStart && settings.enforces("limits")
                                ? exceededLimit(settings, partition)
                                : Optional.empty()));
    }

    private Set<String> groups() {
        return USERS.find(Integer.toUnsignedString(check.slurmJob().owner().uid()))
                .map(Account::groups)
                .orElse(Set.of());
    }

    private Optional<String> exceededLimit(SlurmSettings settings, Optional<SlurmPartition> partition)
            throws IOException {
        SlurmJob job = check.slurmJob();
        return AccountLimits.read(
                        context.slurm(), check.job().user(), job.owner().uid())
                .against(job, partition.map(found -> found.get("QoS")).orElse(""), settings.enforces("safe"));
    }

    private Placeholder placeholder(long minutes) {
        return new Placeholder(context.slurm(), "fulcrum-turn", check.slurmJob(), minutes, Set.of(), _ -> {});
    }

    private NextStart.Plan plan(Optional<String> destination, MoveCause cause, Duration downtime) {
        HandoverTimes.Route route = check.routeTo(destination);
        NextStart.Purpose purpose;
        if (route != HandoverTimes.Route.TO_STORAGE) {
            purpose = NextStart.Purpose.MIGRATION;
        } else if (!downtime.isZero()) {
            purpose = NextStart.Purpose.REBOOT;
        } else {
            purpose = cause == MoveCause.DRAIN ? NextStart.Purpose.STORAGE : NextStart.Purpose.HOLD;
        }
        return new NextStart.Plan(
                purpose,
                check.node().name(),
                cause == MoveCause.DRAIN || !downtime.isZero(),
                destination.filter(name -> !name.equals(Job.STORAGE)).map(SlurmController::slurmName),
                purpose == NextStart.Purpose.REBOOT
                        ? downtime
                        : route == HandoverTimes.Route.DIRECT
                                ? RequeueRules.GRACE
                                : Duration.ofSeconds(RequeueStart.STORING_SECONDS));
    }

    private List<FileOpening> openings(SlurmSettings settings) {
        JobStreams streams = check.slurmJob().streams();
        FileOpening.Mode writing = settings.release() < RELEASE_WITH_DIRECTORIES
                ? FileOpening.Mode.WRITE
                : FileOpening.Mode.WRITE_WITH_DIRECTORIES;
        List<FileOpening> openings = new ArrayList<>();
        if (!streams.input().isEmpty()) {
            openings.add(
                    new FileOpening(streams.pathOf(streams.input(), check.proxy()::variable), FileOpening.Mode.READ));
        }
        for (String name : List.of(streams.outputOrDefault(), streams.errorOrOutput())) {
            String next = check.keepsOutput() ? name : SideFiles.nameFor(name);
            openings.add(new FileOpening(streams.pathOf(next, check.proxy()::variable), writing));
        }
        // A name such as /dev/stdout means another file in each process.
        openings.removeIf(opening -> opening.path().matches("/dev/(?!shm/).*"));
        return openings;
    }
}
