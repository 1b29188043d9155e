package org.fulcrum.runtime.jobmanager.readiness;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.readiness.ClusterReadiness;
import org.fulcrum.runtime.api.readiness.NodeReadiness;
import org.fulcrum.runtime.api.readiness.UnseenNode;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.jobmanager.order.SiteJobAccess;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.config.ProgramDirectory;
import org.fulcrum.runtime.slurm.SlurmController;

/** The surveys that a daemon makes. Thread-safe. */
public record DaemonSurvey(Supplier<NodeConfig> config, JobMoves moves, Supplier<List<Job>> runningJobs) {
    private static final int MAX_ASKED_AT_ONCE = 32;

    /** Surveys this node. */
    public NodeReadiness ofNode(List<String> sharedDirectories) throws OperatorException {
        NodeConfig current = config.get();
        try {
            return new NodeSurvey(
                            SurveySettings.of(
                                    current,
                                    true,
                                    sharedDirectories.stream().map(Path::of).toList()),
                            ProgramDirectory.of(current),
                            Optional.of(runningJobs.get().stream()
                                    .map(moves::inspectionOf)
                                    .toList()))
                    .run();
        } catch (IOException | InvalidPathException e) {
            throw new OperatorException("not-now", Failures.describe(e));
        }
    }

    /** Asks the nodes of the local site, or only this node. Slurm nodes without a daemon count as unseen. */
    public static ClusterReadiness ofSite(SiteJobAccess site, boolean isLocal, List<String> sharedDirectories) {
        List<String> names = isLocal
                ? List.of(site.self())
                : site.siteJobs().nodes().stream().map(MemberTable.Row::name).toList();
        Semaphore slots = new Semaphore(MAX_ASKED_AT_ONCE);
        List<CompletableFuture<ClusterReadiness>> answers = new ArrayList<>();
        for (String name : names) {
            slots.acquireUninterruptibly();
            answers.add(ask(site, name, sharedDirectories).whenComplete((_, _) -> slots.release()));
        }
        List<ClusterReadiness> surveys =
                new ArrayList<>(answers.stream().map(CompletableFuture::join).toList());
        if (!isLocal && SlurmController.isInstalled()) {
            surveys.add(new ClusterReadiness(List.of(), slurmNodes()));
        }
        return ClusterReadiness.merge(surveys);
    }

    private static CompletableFuture<ClusterReadiness> ask(
            SiteJobAccess site, String node, List<String> sharedDirectories) {
        return site.send(node, new JobRequest.Readiness(sharedDirectories))
                .thenApply(survey -> new ClusterReadiness(List.of(survey), List.of()))
                .exceptionally(failure ->
                        unseen(node, Failures.describe(Objects.requireNonNullElse(failure.getCause(), failure))));
    }

    private static ClusterReadiness unseen(String node, String cause) {
        return new ClusterReadiness(List.of(), List.of(new UnseenNode(node, cause)));
    }

    private static List<UnseenNode> slurmNodes() {
        try {
            return SlurmController.INSTALLED.nodes().stream()
                    .map(node -> new UnseenNode(
                            node.name(), "no daemon runs on this Slurm node; run `fulcrum survey --json` there"))
                    .toList();
        } catch (IOException e) {
            return SlurmController.hasLocalDaemon()
                    ? List.of(new UnseenNode("other Slurm nodes", Failures.describe(e)))
                    : List.of();
        }
    }
}
