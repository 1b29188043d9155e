package org.fulcrum.views.map;

import java.util.ArrayList;
import java.util.List;
import javafx.scene.control.MenuItem;
import javafx.scene.input.KeyCode;
import javafx.scene.input.MouseButton;
import javafx.scene.input.MouseEvent;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.map.cards.JobChip;
import org.fulcrum.views.map.model.JobMarks;
import org.fulcrum.views.map.model.MapCommands;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.map.model.MoveSender;

/**
 * Click, keys and menu of the chip of a job. A click or Enter opens a job, and Ctrl-click or Space selects it. Enter
 * resumes a stored job.
 */
final class JobMenu extends MapMenu<JobChip> {
    private final MapModel model;
    private final MoveSender moves;
    private final MapCommands commands;

    JobMenu(MapModel model, MoveSender moves, MapCommands commands) {
        this.model = model;
        this.moves = moves;
        this.commands = commands;
    }

    @Override
    void addTo(JobChip chip) {
        super.addTo(chip);
        chip.onCancel(() -> moves.cancelJob(chip.jobId()));
        List.of(chip.hoverProperty(), chip.focusVisibleProperty())
                .forEach(state -> state.subscribe((_, isThere) -> pointAt(chip, isThere)));
        chip.addEventHandler(MouseEvent.MOUSE_CLICKED, event -> {
            if (event.getButton() == MouseButton.PRIMARY
                    && event.isStillSincePress()
                    && hasMenu(chip)
                    && !isStored(chip)) {
                if (event.isShortcutDown()) {
                    model.jobMarks().toggle(chip.jobId());
                } else {
                    model.jobMarks().clearSelection();
                    model.toggleJob(chip.jobId());
                }
            }
        });
    }

    private void pointAt(JobChip chip, boolean isThere) {
        model.jobMarks()
                .pointAt(model.job(chip.jobId())
                        .filter(job -> isThere
                                && (job.hasParts()
                                        || model.shown()
                                                .flatMap(cluster ->
                                                        cluster.slurm().jobOf(job))
                                                .filter(inSlurm -> inSlurm.nodeCount() > 1)
                                                .isPresent()))
                        .map(JobMarks::commonName)
                        .orElse(""));
    }

    private boolean isStored(JobChip chip) {
        return model.job(chip.jobId()).filter(JobEntry::isStored).isPresent();
    }

    @Override
    boolean hasMenu(JobChip chip) {
        return !model.showsPast() && model.job(chip.jobId()).isPresent();
    }

    @Override
    List<MenuItem> items(JobChip chip) {
        String id = chip.jobId();
        JobEntry job = model.job(id).orElseThrow();
        List<JobEntry> group = model.jobs(model.jobMarks().groupOf(id));
        List<MenuItem> items = new ArrayList<>();
        if (!job.isStored()) {
            items.add(item("job-open", "Show or hide its processes", KeyCode.ENTER, () -> model.toggleJob(id)));
            items.add(item(
                    "job-select",
                    "Select or deselect",
                    KeyCode.SPACE,
                    () -> model.jobMarks().toggle(id)));
        }
        items.add(item(
                "job-page", "Show its page", KeyCode.I, () -> commands.jobs().showJob(id)));
        items.addAll(orders(
                model.access().refusalForProgramsOf(job.job().user()),
                model.activeMoves().isMoving(job)
                        ? List.of(item("job-cancel", "Cancel the move", KeyCode.C, () -> moves.cancelJob(id)))
                        : job.isStored() ? ofStored(job) : group.size() > 1 ? ofGroup(group) : ofRunning(job)));
        return items;
    }

    private List<MenuItem> ofGroup(List<JobEntry> jobs) {
        String count = jobs.size() + " jobs";
        List<MenuItem> items = new ArrayList<>(List.of(
                item(
                        "job-move",
                        "Migrate " + count + "…",
                        KeyCode.M,
                        () -> commands.chooseHome().accept(jobs)),
                item(
                        "job-best",
                        "Migrate " + count + " to the best nodes",
                        KeyCode.B,
                        () -> moves.moveJobs(jobs, new Destination.Best()))));
        if (model.shown().filter(cluster -> cluster.jobs().canStore()).isPresent()) {
            items.add(item(
                    "job-store", "Hibernate " + count, KeyCode.S, () -> moves.moveJobs(jobs, JobCommands.STORAGE)));
        }
        return items;
    }

    private List<MenuItem> ofStored(JobEntry job) {
        MenuItem resume =
                item("job-resume", "Resume", KeyCode.ENTER, () -> moves.moveJob(job.id(), new Destination.Best()));
        return job.job().slurmId().isEmpty()
                ? List.of(
                        resume,
                        item(
                                "job-move",
                                "Resume on…",
                                KeyCode.M,
                                () -> commands.jobs().chooseHome(job.id())))
                : List.of(resume);
    }

    private List<MenuItem> ofRunning(JobEntry job) {
        String id = job.id();
        List<MenuItem> items = new ArrayList<>(List.of(
                item(
                        "job-move",
                        job.hasParts() ? "Migrate this part…" : "Migrate…",
                        KeyCode.M,
                        () -> commands.jobs().chooseHome(id)),
                item(
                        "job-best",
                        "Give it the best node as its home",
                        KeyCode.B,
                        () -> moves.moveJob(id, new Destination.Best())),
                item(
                        "job-processes",
                        job.processes().size() == 1 ? "Move only its process…" : "Move only its processes…",
                        KeyCode.P,
                        () -> commands.chooseNode()
                                .accept(job.processes().stream()
                                        .map(ProcessSnapshot::key)
                                        .toList()))));
        if (job.job().checkpoints().isPresent()) {
            items.add(item("job-checkpoint", "Checkpoint now", KeyCode.K, () -> moves.checkpoint(id)));
        }
        if (model.shown().filter(cluster -> cluster.jobs().canStore()).isPresent()) {
            items.add(item(
                    "job-store",
                    job.hasParts() ? "Hibernate all parts" : "Hibernate",
                    KeyCode.S,
                    () -> moves.moveJob(id, JobCommands.STORAGE)));
        }
        return items;
    }
}
