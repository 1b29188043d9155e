package org.fulcrum.views.map.cards;

import javafx.css.PseudoClass;
import org.fulcrum.runtime.api.NodeAvailability.State;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.views.kit.HomeBadge;
import org.fulcrum.views.kit.ResidencyIcon;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.kit.data.JobIndex;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.map.model.ProcessText;

/** Chip of one process. Shows the home node, residency, MPI rank, command, process ID, and CPU usage or memory. */
public final class ProcessChip extends Chip {
    private static final PseudoClass AWAY = PseudoClass.getPseudoClass("away");
    private static final PseudoClass OF_OPEN_JOB = PseudoClass.getPseudoClass("of-open-job");

    private final ProcessKey key;
    private final HomeBadge badge;
    private final ResidencyIcon residency = new ResidencyIcon();

    /** Creates an empty chip. */
    public ProcessChip(ProcessKey key, HomePalette palette) {
        this.key = key;
        badge = new HomeBadge(palette);
        badge.show(key.home());
        setId(id(key));
        setAccessibleHelp("M moves the program to a node, H sends it home, Space adds it to the selection");
        layOut(palette.styleClass(key.home()), badge, residency);
    }

    /** Returns the ID of a process's chip, for stylesheets and tests. */
    public static String id(ProcessKey key) {
        return "chip-" + key.home() + "-" + key.pid();
    }

    /** Shows the latest information about the process. */
    public void show(ProcessSnapshot process, MapModel model, boolean showsMemory) {
        JobIndex jobs = model.shown().orElseThrow().jobs();
        State state = State.of(model, process, showsMemory, jobs.obstacle(process));
        int rank = jobs.rank(key);
        residency.show(process.residency());
        show(
                (rank < 0 ? "" : "rank " + rank + "  ") + ProcessText.command(process),
                Integer.toString(key.pid()),
                process.cpuPercent(),
                process.residentBytes(),
                state,
                () -> ProcessText.tooltip(process));
        pseudoClassStateChanged(AWAY, process.residency() == Residency.AWAY);
        pseudoClassStateChanged(SELECTED, !model.showsPast() && model.isSelected(key));
        pseudoClassStateChanged(
                OF_OPEN_JOB,
                !model.showsPast() && model.isInOpenJob(key) && !process.node().equals(key.home()));
        showDragged(model.drag()
                .filter(drag -> drag.job().isEmpty() && drag.programs().contains(process))
                .isPresent());
        setAccessibleText(ProcessText.accessible(process, state.move())
                + (state.obstacle().isEmpty() ? "" : ", cannot move"));
    }

    /** Lets the badge name another node than the home. */
    public void showNode(String node) {
        badge.show(node);
    }

    /** Returns the key of the process. */
    public ProcessKey key() {
        return key;
    }
}
