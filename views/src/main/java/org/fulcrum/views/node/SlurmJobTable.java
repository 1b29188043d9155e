package org.fulcrum.views.node;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import javafx.scene.layout.StackPane;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.RowMark;
import org.fulcrum.views.kit.data.SlurmText;
import org.fulcrum.views.kit.table.IndexedRows;
import org.fulcrum.views.kit.table.SteadyTable;
import org.jspecify.annotations.Nullable;

/** Table of all jobs that Slurm has on a node, also those that Fulcrum does not manage. */
final class SlurmJobTable extends StackPane {
    private static final Duration INTERVAL = Duration.ofSeconds(3);

    private final SteadyTable<SlurmOverview.Job> table = new SteadyTable<>("node-slurm-jobs", _ -> RowMark.NONE);
    private final Jobs jobs;
    private final Executor fxThread;
    private @Nullable NodeStatus shown;
    private Map<String, List<SlurmOverview.Job>> complete = Map.of();
    private Instant nextQuestion = Instant.MIN;

    SlurmJobTable(Jobs jobs, Executor fxThread) {
        this.jobs = jobs;
        this.fxThread = fxThread;
        table.setAccessibleText("Slurm jobs on the node");
        table.setPlaceholder(Controls.label("placeholder-text", "Slurm has no job here that you may see"));
        table.addWideColumn("Job", 110, SlurmText::name);
        table.addColumn("User", 66, job -> PlainText.of(job.user()));
        table.addNumberColumn("CPUs", 52, job -> Formats.count(job.processors()));
        table.addColumn(
                "Time",
                104,
                job -> shown == null
                        ? ""
                        : job.state().equals("running")
                                ? SlurmText.remaining(
                                        job.end(), shown.cluster().snapshot().takenAt())
                                : PlainText.of(job.state()));
        table.addColumn(
                "Managed",
                76,
                job -> shown != null
                                && shown.cluster()
                                        .slurm()
                                        .managed(job, shown.name())
                                        .isPresent()
                        ? "yes"
                        : "no");
        getChildren().add(table);
    }

    void show(NodeStatus node) {
        shown = node;
        List<SlurmOverview.Job> listed =
                node.slurm().map(SlurmOverview.Node::jobs).orElse(List.of());
        boolean isComplete =
                node.slurm().filter(slurm -> slurm.jobCount() > listed.size()).isEmpty();
        table.show(new IndexedRows<>(
                isComplete ? listed : complete.getOrDefault(node.name(), listed), SlurmOverview.Job::id));
        Instant now = node.cluster().snapshot().takenAt();
        if (!isComplete && now.isAfter(nextQuestion)) {
            node.cluster().slurmNode().ifPresent(asked -> askForAll(asked, node.name(), now));
        }
    }

    /**
     * In a large cluster, the overview lists only some jobs of each node. After a failure, the next question follows as
     * usual.
     */
    private void askForAll(String asked, String node, Instant now) {
        nextQuestion = Instant.MAX;
        Answer.deliver(
                jobs.slurm(asked, node),
                fxThread,
                answer -> {
                    nextQuestion = now.plus(INTERVAL);
                    answer.node(node).ifPresent(slurm -> complete = Map.of(node, slurm.jobs()));
                },
                _ -> nextQuestion = now.plus(INTERVAL));
    }
}
