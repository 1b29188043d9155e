package org.fulcrum.views.map.cards;

import java.time.Instant;
import javafx.geometry.Pos;
import javafx.scene.control.Label;
import javafx.scene.layout.HBox;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.SlurmText;
import org.fulcrum.views.map.model.JobMarks;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** A job of Slurm that Fulcrum does not manage on a node. It looks like a yellow chip, and cannot be dragged. */
final class SlurmJobRow extends HBox {
    private final Label name = Controls.label("chip-command");
    private final Label note = Controls.label("chip-note");
    private final JobMarks marks;
    private String multiNodeId = "";

    SlurmJobRow(JobMarks marks) {
        super(7);
        this.marks = marks;
        hoverProperty().subscribe((_, isThere) -> marks.pointAt(isThere ? multiNodeId : ""));
        getStyleClass().add("slurm-job");
        setAlignment(Pos.CENTER_LEFT);
        Label mark = Controls.term("", "Fulcrum does not manage this Slurm job on this node, so it cannot move.");
        mark.setGraphic(new FontIcon(Feather.ANCHOR));
        note.setMinWidth(USE_PREF_SIZE);
        getChildren().addAll(mark, name, Controls.space(), note);
    }

    void show(SlurmOverview.Job job, Instant now) {
        setId("slurm-job-" + job.id());
        multiNodeId = job.nodeCount() > 1 ? job.id() : "";
        pseudoClassStateChanged(JobChip.SIBLING, marks.isPointedAt(job.id()));
        name.setText(SlurmText.name(job));
        note.setText(PlainText.of(job.user()) + ", " + SlurmText.remaining(job.end(), now));
        setAccessibleText(name.getText() + " of " + note.getText() + ", not managed");
    }
}
