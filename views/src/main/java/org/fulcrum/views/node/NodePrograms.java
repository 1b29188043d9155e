package org.fulcrum.views.node;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javafx.geometry.Pos;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.control.SelectionMode;
import javafx.scene.control.ToggleButton;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyEvent;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.job.SlurmOverview;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.kit.data.ProgramCommands;
import org.fulcrum.views.kit.data.ProgramEntry;
import org.fulcrum.views.kit.table.IndexedRows;
import org.fulcrum.views.kit.table.SteadyTable;
import org.jspecify.annotations.Nullable;

/** Table of the programs that run on a node, that need the node as their home, or that were lost with the node. */
final class NodePrograms extends VBox {
    private final SteadyTable<ProgramEntry> table = new SteadyTable<>("node-programs", ProgramEntry::mark);
    private final Label title = Controls.label("section-title");
    private final Button move = new Button("Move to…");
    private final SlurmJobTable slurmJobs;
    private final ToggleButton ofSlurm = new ToggleButton();
    private @Nullable NodeStatus node;

    NodePrograms(ProgramCommands commands, HomePalette palette, SlurmJobTable slurmJobs) {
        super(6);
        this.slurmJobs = slurmJobs;
        table.setAccessibleText("programs of the node");
        table.setPlaceholder(Controls.label("placeholder-text", "No programs"));
        table.getSelectionModel().setSelectionMode(SelectionMode.MULTIPLE);
        table.addWideColumn("Program", 110, program -> node == null ? "" : program.nameIn(node.cluster()));
        table.addHomeColumn(62, palette, program -> program.key().home());
        table.addNumberColumn(
                "PID", 68, program -> Integer.toString(program.key().pid()));
        table.addColumn("State", 96, program -> node == null ? "" : node.role(program));
        table.addNumberColumn("CPU", 58, program -> program.figure(p -> Formats.percent(p.cpuPercent())));
        table.addNumberColumn("Memory", 78, program -> program.figure(p -> Formats.bytes(p.residentBytes())));
        table.onSelection(this::updateButton);
        table.onDrag(() -> withSelected(commands::drag));
        table.addEventFilter(KeyEvent.KEY_PRESSED, event -> {
            if (!event.isShortcutDown() && (event.getCode() == KeyCode.M || event.getCode() == KeyCode.ENTER)) {
                move.fire();
                event.consume();
            }
        });
        title.setId("node-program-count");
        move.setId("node-move");
        move.getStyleClass().add("small");
        move.setMinWidth(USE_PREF_SIZE);
        move.setOnAction(event -> withSelected(commands::chooseNode));
        HBox head = new HBox(8, title, Controls.space(), ofSlurm, move);
        head.getStyleClass().add("table-head");
        head.setAlignment(Pos.CENTER_LEFT);
        VBox.setVgrow(table, Priority.ALWAYS);
        ofSlurm.setId("node-of-slurm");
        ofSlurm.getStyleClass().add("small");
        ofSlurm.setMinWidth(USE_PREF_SIZE);
        ofSlurm.setSelected(true);
        ofSlurm.setOnAction(event -> Optional.ofNullable(node).ifPresent(this::show));
        VBox.setVgrow(slurmJobs, Priority.ALWAYS);
        slurmJobs.setMinHeight(0);
        Controls.collapseWhenHidden(ofSlurm, table, slurmJobs, move);
        getChildren().addAll(head, table, slurmJobs);
    }

    private void withSelected(Consumer<List<ProcessKey>> command) {
        List<ProcessKey> programs = table.selectedRows(Integer.MAX_VALUE).stream()
                .filter(ProgramEntry::takesOrders)
                .map(ProgramEntry::key)
                .toList();
        if (!programs.isEmpty()) {
            command.accept(programs);
        }
    }

    private void updateButton() {
        move.setDisable(table.selectedRows(Integer.MAX_VALUE).stream().noneMatch(ProgramEntry::takesOrders));
    }

    void show(NodeStatus latest) {
        boolean held = node != null && node.name().equals(latest.name()) && table.isHeld();
        node = latest;
        List<ProgramEntry> programs = latest.programs();
        if (held) {
            programs = table.rows().inSamePlaces(programs, gone -> successor(latest, gone));
        }
        table.show(new IndexedRows<>(programs, ProgramEntry::key));
        boolean showsSlurm = latest.slurm().isPresent() && ofSlurm.isSelected();
        ofSlurm.setVisible(latest.slurm().isPresent());
        ofSlurm.setText("Slurm's jobs ("
                + latest.slurm().map(SlurmOverview.Node::jobCount).orElse(0) + ")");
        List.of(table, move).forEach(part -> part.setVisible(!showsSlurm));
        slurmJobs.setVisible(showsSlurm);
        if (showsSlurm) {
            slurmJobs.show(latest);
        }
        title.setText(latest.programSummary());
        updateButton();
    }

    /** Returns the current entry of a program that the node no longer lists. A guest may have moved on. */
    private static ProgramEntry successor(NodeStatus latest, ProgramEntry gone) {
        if (latest.cluster().lostPrograms().containsKey(gone.key())) {
            return new ProgramEntry(gone.key(), gone.node(), gone.user(), gone.command(), null, true, false);
        }
        return latest.cluster()
                .snapshot()
                .process(gone.key())
                .map(ProgramEntry::of)
                .orElseGet(gone::ended);
    }
}
