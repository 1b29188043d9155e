package org.fulcrum.views.policy;

import java.time.Clock;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import javafx.scene.control.Label;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.RequestSender;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.RepeatedQuestion;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** The settings for time limits and defragmentation, as one node has them. Hidden on a site without Slurm. */
public final class ScheduleSettings extends VBox {
    private final RequestSender requests;
    private final RepeatedQuestion question;
    private final Label note = Controls.paragraph("schedule-note", "caption");
    private final Label values = Controls.paragraph("schedule-settings", "figure");

    /** Creates a hidden pane. */
    public ScheduleSettings(RequestSender requests, Clock clock, Executor fxThread) {
        super(6);
        this.requests = requests;
        question = new RepeatedQuestion(clock, fxThread);
        getChildren().addAll(Controls.label("section-title", "Slurm's time limits and waiting jobs"), note, values);
        Controls.collapseWhenHidden(this);
        setVisible(false);
    }

    void show(SnapshotIndex cluster) {
        setVisible(cluster.slurmNode().isPresent());
        cluster.slurmNode()
                .ifPresent(node -> question.askIfDue(
                        () -> requests.sendTo(node, new JobRequest.ShowScheduleSettings()),
                        settings -> {
                            note.setText("From the configuration of " + node
                                    + ". To change a key, set it on all nodes, and run fulcrum reload.");
                            values.setText(new TreeMap<>(settings)
                                    .entrySet().stream()
                                            .map(setting -> PlainText.of(setting.getKey() + " = " + setting.getValue()))
                                            .collect(Collectors.joining("\n")));
                        },
                        cause -> note.setText("Cannot read the settings: " + cause)));
    }
}
