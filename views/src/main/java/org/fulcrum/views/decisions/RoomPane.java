package org.fulcrum.views.decisions;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javafx.scene.Node;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.job.RoomDecision;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** The latest plans that make room for waiting Slurm jobs. The pane is hidden while there is none. */
public final class RoomPane extends VBox {
    private static final int MAX_ROWS = 3;

    private final Jobs jobs;
    private final Notice.Board notices;
    private final Executor fxThread;
    private List<RoomDecision> shown = List.of();
    private Optional<String> refusal = Optional.empty();
    private Optional<String> slurmNode = Optional.empty();

    /** Creates an empty pane. */
    public RoomPane(Jobs jobs, Notice.Board notices, Executor fxThread) {
        super(8);
        this.jobs = jobs;
        this.notices = notices;
        this.fxThread = fxThread;
        setId("decisions-rooms");
        Controls.collapseWhenHidden(this);
        setVisible(false);
    }

    /** Rebuilds the rows only after a change, so that a button keeps the focus. */
    void show(SnapshotIndex cluster) {
        List<RoomDecision> latest = cluster.rooms().stream().limit(MAX_ROWS).toList();
        slurmNode = cluster.slurmNode();
        if (!latest.equals(shown) || !refusal.equals(cluster.access().refusalForNodes())) {
            shown = latest;
            refusal = cluster.access().refusalForNodes();
            getChildren().setAll(Controls.label("section-title", "Room for waiting Slurm jobs"));
            latest.forEach(room -> getChildren().add(row(room)));
            setVisible(!latest.isEmpty());
        }
    }

    private Node row(RoomDecision room) {
        Label detail = Controls.label(
                "caption",
                room.moves().stream()
                                .map(move -> "job " + move.job() + " from " + move.from() + " to " + move.to())
                                .collect(Collectors.joining(", "))
                        + "; " + room.status());
        detail.getStyleClass().add("room-detail");
        detail.setWrapText(true);
        VBox texts = new VBox(2, Controls.label("room-promise", room.promise()), detail);
        HBox.setHgrow(texts, Priority.ALWAYS);
        HBox row = Controls.row(texts);
        if (room.state() == RoomDecision.State.RECOMMENDED) {
            Button apply = Controls.button("apply-room", "Apply", () -> apply(room));
            apply.setDisable(refusal.isPresent());
            apply.setMinWidth(USE_PREF_SIZE);
            row.getChildren().add(apply);
        }
        return row;
    }

    private void apply(RoomDecision room) {
        Consumer<String> failed = cause ->
                notices.show(Notice.of(Notice.Tone.WARNING, "Job " + room.job() + " has got no room: " + cause));
        slurmNode.ifPresent(node -> Answer.deliver(
                jobs.makeRoom(node, room.job()),
                fxThread,
                result -> {
                    if (result.state() == RoomDecision.State.FAILED) {
                        failed.accept(result.outcome());
                    } else {
                        notices.show(Notice.of(Notice.Tone.SUCCESS, "The room for job " + room.job() + " is free."));
                    }
                },
                failed));
    }
}
