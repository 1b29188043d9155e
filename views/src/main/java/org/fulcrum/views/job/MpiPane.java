package org.fulcrum.views.job;

import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javafx.scene.Node;
import javafx.scene.control.Label;
import javafx.scene.layout.VBox;
import javafx.scene.shape.Line;
import javafx.scene.shape.Polygon;
import javafx.scene.shape.Rectangle;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.mpi.MpiJobStatus;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.RequestSender;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.RepeatedQuestion;

/** The part of a job's page about its MPI ranks, as their planner measures them. Hidden for other jobs. */
final class MpiPane extends VBox {
    private static final double SMALL_HEIGHT = 130;
    private static final double LARGE_HEIGHT = 240;

    /** A job with more ranks gets the larger chart. */
    private static final int SMALL_JOB = 128;

    private final RequestSender requests;
    private final RepeatedQuestion question;
    private final Label chosen = Controls.paragraph("rank-figures", "figure");
    private final Label verdict = Controls.paragraph("mpi-verdict", "caption");
    private final RankChart chart = new RankChart(chosen::setText);
    private String jobId = "";

    MpiPane(RequestSender requests, Clock clock, Executor fxThread) {
        super(4);
        this.requests = requests;
        question = new RepeatedQuestion(clock, fxThread);
        chart.setMinHeight(SMALL_HEIGHT / 2);
        Controls.collapseWhenHidden(this, chart, chosen);
        getChildren()
                .addAll(
                        Controls.row(
                                Controls.label("section-title", "Ranks"),
                                Controls.space(),
                                key("computing", "computes"),
                                key("waiting", "waits for ranks"),
                                key("track", "waits for a CPU"),
                                key("slowest", "slowest"),
                                key("link", "traffic")),
                        chart,
                        chosen,
                        verdict);
    }

    private static Label key(String part, String text) {
        Label label = Controls.label("caption", text);
        Node swatch = part.equals("slowest")
                ? new Polygon(0, 0, 10, 0, 5, 8)
                : part.equals("link") ? new Line(0, 0, 12, 0) : new Rectangle(10, 10);
        swatch.getStyleClass().add("rank-" + part);
        label.setGraphic(swatch);
        return label;
    }

    void show(JobEntry job, ClusterSnapshot snapshot) {
        Optional<ProcessSnapshot> rank = job.job().members().stream()
                .filter(member -> member.rank() >= 0)
                .flatMap(member -> snapshot.process(new ProcessKey(job.home(), member.pid())).stream())
                .findFirst();
        setVisible(rank.isPresent() && !job.hasParts());
        if (!job.id().equals(jobId)) {
            jobId = job.id();
            showText("Asking the job's planner…");
        }
        rank.filter(_ -> isVisible())
                .ifPresent(process -> question.askIfDue(
                        () -> requests.sendTo(
                                process.node(), new NodeRequest.ExplainMpiJobs(List.of(process.key()), "")),
                        answer -> showAnswer(job.id(), answer),
                        cause -> showText("Cannot read the figures of the ranks: " + cause)));
    }

    private void showAnswer(String askedId, List<MpiJobStatus> answer) {
        if (!askedId.equals(jobId)) {
            return;
        }
        if (answer.isEmpty()) {
            showText("These ranks are not measured. Only jobs of Open MPI under fulcrum mpirun have a planner.");
            return;
        }
        MpiJobStatus status = answer.getFirst();
        verdict.setText(PlainText.of(Stream.of(
                        status.limits().stream().limit(2),
                        status.plans().reversed().stream().limit(1).map(MpiJobStatus.Outcome::describe),
                        Stream.of(status.decision()))
                .flatMap(part -> part)
                .collect(Collectors.joining(" "))));
        chart.setPrefHeight(status.size() > SMALL_JOB ? LARGE_HEIGHT : SMALL_HEIGHT);
        chart.show(status.ranks(), status.links());
        chart.setVisible(true);
        chosen.setVisible(!status.ranks().isEmpty());
    }

    private void showText(String text) {
        verdict.setText(text);
        chart.setVisible(false);
        chosen.setVisible(false);
    }
}
