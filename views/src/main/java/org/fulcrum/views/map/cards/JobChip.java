package org.fulcrum.views.map.cards;

import java.util.Optional;
import javafx.css.PseudoClass;
import javafx.scene.Node;
import javafx.scene.control.Label;
import org.fulcrum.runtime.api.NodeAvailability.State;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.ProtectionText;
import org.fulcrum.views.kit.data.SlurmText;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.map.model.JobMarks;
import org.fulcrum.views.map.model.MapModel;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * Chip of a job or a part, on the card of its home or on the shelf. Shows its name, user and number of processes. Its
 * colour shows its state.
 */
public final class JobChip extends Chip {
    /** Below this width, a chip with a remaining time shows only the id, the name and the note. */
    private static final double NARROW_WIDTH = 400;

    private static final PseudoClass PART = PseudoClass.getPseudoClass("part");
    static final PseudoClass SIBLING = PseudoClass.getPseudoClass("sibling");

    private static final PseudoClass AT_RISK = PseudoClass.getPseudoClass("at-risk");
    private static final PseudoClass BLOCKED = PseudoClass.getPseudoClass("blocked");

    private final String jobId;
    private final FontIcon chevron = new FontIcon(Feather.CHEVRON_RIGHT);
    private final FontIcon shield = new FontIcon(Feather.SHIELD);
    private final FontIcon kind = new FontIcon(Feather.LAYERS);
    private final Label count = new Label();
    private String name = "";
    private boolean hasTime;

    /** Creates an empty chip. */
    public JobChip(JobKey job) {
        boolean isStored = job.pid() == 0;
        String colour = isStored ? "stored" : "running";
        jobId = job.id();
        setId((isStored ? "stored-" : "job-") + job.id());
        getStyleClass().add("job-chip");
        setAccessibleHelp(
                isStored
                        ? "Enter resumes the job, M chooses its node, I shows its page"
                        : "Enter opens the job, M migrates it, S hibernates it, I shows its page");
        count.setGraphic(kind);
        count.getStyleClass().addAll("home-badge", colour);
        count.setMinWidth(USE_PREF_SIZE);
        layOut(colour, isStored ? new Node[] {count} : new Node[] {count, chevron, shield});
        shield.getStyleClass().add("protection-icon");
        Controls.collapseWhenHidden(chevron, shield);
        widthProperty().subscribe(this::fitToWidth);
    }

    private void fitToWidth() {
        boolean isNarrow = getWidth() < NARROW_WIDTH;
        chevron.setVisible(!(isNarrow && hasTime));
        fit(isNarrow ? name.replaceFirst("^slurm/", "#") : name, isNarrow && hasTime);
    }

    /** Shows the latest information about the job. */
    public void show(JobEntry job, MapModel model, boolean showsMemory) {
        SnapshotIndex cluster = model.shown().orElseThrow();
        boolean isOpen = model.openJob().filter(open -> open.id().equals(jobId)).isPresent();
        String user = PlainText.of(job.job().user());
        String away = job.awayCount() == 0 ? "" : ", " + job.awayCount() + " away";
        String time = cluster.slurm()
                .endOf(job)
                .map(end -> ", "
                        + SlurmText.remaining(
                                Optional.of(end), cluster.snapshot().takenAt()))
                .orElse("");
        String place = job.isStored()
                ? "stored"
                : Formats.quantity(job.job().members().size(), "process", "processes") + away + ", home " + job.home();
        String wait =
                job.job().waiting().map(known -> PlainText.of(known.text())).orElse("");
        long bytes = job.isStored() ? job.storedBytes() : job.total().residentBytes();
        Optional<String> protection = job.job()
                .checkpoints()
                .map(known -> ProtectionText.of(known, cluster.snapshot().takenAt()));
        showShield(job.job().checkpoints());
        name = job.isStored() ? job.name() : job.nameWithPart();
        State state = State.of(model, job, showsMemory || job.isStored());
        count.setText(job.isStored() ? "" : Formats.count(job.job().members().size()));
        kind.setIconCode(job.isStored() ? Feather.ARCHIVE : job.hasParts() ? Feather.LINK : Feather.LAYERS);
        chevron.setIconCode(isOpen ? Feather.CHEVRON_DOWN : Feather.CHEVRON_RIGHT);
        show(
                name,
                wait.isEmpty() ? user + (time.isEmpty() ? away : time) : "waits for room",
                job.total().cpuPercent(),
                bytes,
                state,
                () -> String.join(
                        "\n",
                        "job " + job.name() + " of " + user + ", " + job.wholeId()
                                + (job.hasParts() ? "\n" + job.describeParts() : ""),
                        "command: " + PlainText.of(job.job().command()),
                        place + ", " + Formats.bytes(bytes) + time + (wait.isEmpty() ? "" : "\n" + wait)
                                + protection.map(text -> "\n" + text).orElse(""),
                        job.isStored()
                                ? "Drag it onto a node to resume it."
                                : "Click to see its processes. Drag it to another node to migrate it."));
        hasTime = !time.isEmpty();
        fitToWidth();
        pseudoClassStateChanged(SELECTED, isOpen || model.jobMarks().isSelected(jobId));
        pseudoClassStateChanged(PART, job.hasParts());
        pseudoClassStateChanged(
                SIBLING,
                !isOpen && (model.isPartOfOpenJob(job) || model.jobMarks().isPointedAt(JobMarks.commonName(job))));
        pseudoClassStateChanged(BLOCKED, !state.obstacle().isEmpty() && !state.isMoving());
        pseudoClassStateChanged(
                AT_RISK,
                job.job()
                        .checkpoints()
                        .filter(known -> !known.problem().isEmpty())
                        .isPresent());
        showDragged(model.drag().filter(drag -> drag.jobIds().contains(jobId)).isPresent());
        setAccessibleText("job " + name + " of " + user + ", " + place + time + (wait.isEmpty() ? "" : ", " + wait)
                + (state.obstacle().isEmpty() ? "" : ", cannot move")
                + job.job()
                        .checkpoints()
                        .map(known -> known.latest().isPresent() ? ", protected" : ", no usable checkpoint")
                        .orElse(""));
    }

    private void showShield(Optional<JobSnapshot.Checkpoints> checkpoints) {
        shield.setVisible(checkpoints.isPresent());
        shield.setIconCode(
                checkpoints.flatMap(JobSnapshot.Checkpoints::latest).isPresent() ? Feather.SHIELD : Feather.SHIELD_OFF);
        shield.pseudoClassStateChanged(
                AT_RISK, checkpoints.filter(ProtectionText::needsAttention).isPresent());
    }

    /** Returns the id of the job. */
    public String jobId() {
        return jobId;
    }
}
