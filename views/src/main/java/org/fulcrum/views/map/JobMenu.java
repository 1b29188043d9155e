package org.fulcrum.views.map;

import java.util.ArrayList;
import java.util.List;
import javafx.scene.control.MenuItem;
import javafx.scene.input.KeyCode;
import javafx.scene.input.MouseButton;
import javafx.scene.input.MouseEvent;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.map.cards.JobChip;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.map.model.MoveSender;

/** Click, keys and menu of the chip of a job. A click, Enter or Space opens the job. */
final class JobMenu extends MapMenu<JobChip> {
    private final MapModel model;
    private final MoveSender moves;
    private final JobCommands commands;

    JobMenu(MapModel model, MoveSender moves, JobCommands commands) {
        this.model = model;
        this.moves = moves;
        this.commands = commands;
    }

    @Override
    void addTo(JobChip chip) {
        super.addTo(chip);
        chip.onCancel(() -> cancel(chip.jobId()));
        chip.addEventHandler(MouseEvent.MOUSE_CLICKED, event -> {
            if (event.getButton() == MouseButton.PRIMARY && event.isStillSincePress()) {
                model.toggleJob(chip.jobId());
            }
        });
    }

    private void cancel(String id) {
        model.job(id).ifPresent(job -> moves.cancel(job.total().key()));
    }

    @Override
    boolean hasMenu(JobChip chip) {
        return model.job(chip.jobId()).isPresent();
    }

    @Override
    boolean runCommand(JobChip chip, KeyCode key) {
        return super.runCommand(chip, key == KeyCode.SPACE ? KeyCode.ENTER : key);
    }

    @Override
    List<MenuItem> items(JobChip chip) {
        String id = chip.jobId();
        JobEntry job = model.job(id).orElseThrow();
        List<MenuItem> items = new ArrayList<>(List.of(
                item("job-open", "Show or hide its processes", KeyCode.ENTER, () -> model.toggleJob(id)),
                item("job-page", "Show its page", KeyCode.I, () -> commands.showJob(id))));
        items.addAll(orders(
                model.access().refusalForProgramsOf(job.job().user()),
                model.isMoving(job.total().key())
                        ? List.of(item("job-cancel", "Cancel the move", KeyCode.C, () -> cancel(id)))
                        : List.of(
                                item("job-move", "Give it a new home…", KeyCode.M, () -> commands.chooseHome(id)),
                                item(
                                        "job-best",
                                        "Give it the best node as its home",
                                        KeyCode.B,
                                        () -> commands.moveJob(id, new Destination.Best())))));
        return items;
    }
}
