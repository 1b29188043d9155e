package org.fulcrum.views.map.cards;

import javafx.scene.control.Label;
import org.fulcrum.runtime.api.NodeAvailability.State;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.map.model.MapModel;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** Chip of a job with several processes, on the card of its home. Shows its name, user and number of processes. */
public final class JobChip extends Chip {
    private final String jobId;
    private final FontIcon chevron = new FontIcon(Feather.CHEVRON_RIGHT);
    private final Label count = new Label("", new FontIcon(Feather.LAYERS));

    /** Creates an empty chip. */
    public JobChip(JobKey job, HomePalette palette) {
        jobId = job.id();
        setId("job-" + job.id());
        getStyleClass().add("job-chip");
        setAccessibleHelp("Enter opens the job, M gives it a new home, I shows its page");
        count.getStyleClass().addAll("home-badge", palette.styleClass(job.home()));
        count.setMinWidth(USE_PREF_SIZE);
        layOut(palette.styleClass(job.home()), count, chevron);
    }

    void show(JobEntry job, MapModel model, boolean showsMemory) {
        boolean isOpen = model.openJob().filter(open -> open.id().equals(jobId)).isPresent();
        String away = job.awayCount() == 0 ? "" : ", " + job.awayCount() + " away";
        String processes = Formats.quantity(job.job().members().size(), "process", "processes") + away;
        String user = PlainText.of(job.job().user());
        State state = State.of(model, job.total(), showsMemory, job.job().obstacle());
        count.setText(Formats.count(job.job().members().size()));
        chevron.setIconCode(isOpen ? Feather.CHEVRON_DOWN : Feather.CHEVRON_RIGHT);
        show(
                job.name(),
                user + away,
                job.total(),
                state,
                () -> String.join(
                        "\n",
                        "job: " + jobId + " of " + user,
                        "command: " + PlainText.of(job.job().command()),
                        processes + ", " + Formats.bytes(job.total().residentBytes()),
                        "Click to see its processes. Drag it to give it a new home."));
        pseudoClassStateChanged(SELECTED, isOpen);
        showDragged(model.drag()
                .flatMap(MapModel.Drag::job)
                .filter(dragged -> dragged.id().equals(jobId))
                .isPresent());
        setAccessibleText("job %s of %s, %s, home %s%s"
                .formatted(
                        job.name(),
                        user,
                        processes,
                        job.home(),
                        state.obstacle().isEmpty() ? "" : ", cannot move"));
    }

    /** Returns the id of the job. */
    public String jobId() {
        return jobId;
    }
}
