package org.fulcrum.views.processes;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javafx.geometry.Pos;
import javafx.scene.control.Button;
import javafx.scene.control.CheckBox;
import javafx.scene.control.Control;
import javafx.scene.control.MenuButton;
import javafx.scene.control.MenuItem;
import javafx.scene.input.KeyEvent;
import javafx.scene.layout.HBox;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.ProgramCommands;
import org.fulcrum.views.kit.data.ProgramEntry;
import org.fulcrum.views.kit.table.SteadyTable;

/** The commands for the selected programs: buttons, keys and dragging. Lost and ended programs are left out. */
final class ActionBar extends HBox {
    private final SteadyTable<ProgramEntry> table;
    private final Button choose = new Button("Move to…");
    private final Button best = new Button("Best node");
    private final Button home = new Button("Home");
    private final MenuButton kind = new MenuButton("Class");
    private final CheckBox never = new CheckBox("Never automatically");
    private boolean noneAutomatic;

    ActionBar(SteadyTable<ProgramEntry> table, ProgramCommands commands, TermsController terms) {
        super(8);
        this.table = table;
        setAlignment(Pos.CENTER_RIGHT);
        add(choose, "programs-move", "Choose a node for the selected programs (M)");
        add(best, "programs-best", "Move each selected program to its best node (B)");
        add(home, "programs-home", "Send the selected programs to their home nodes (H)");
        add(kind, "programs-class", "Urgent programs get the better nodes first, overdue programs last");
        add(never, "programs-never", "Move the selected programs only when a person orders a move or a drain");
        choose.setOnAction(event -> withSelected(commands::chooseNode));
        best.setOnAction(event -> withSelected(programs -> commands.move(programs, new Destination.Best())));
        home.setOnAction(event -> withSelected(programs -> commands.move(programs, new Destination.Home())));
        never.setOnAction(event -> toggleAutomatic(terms));
        for (ProcessTerms.Kind value : ProcessTerms.Kind.values()) {
            MenuItem item = new MenuItem(value.name().charAt(0) + value.word().substring(1));
            item.setId("programs-class-" + value.word());
            ProcessTerms.Change change = new ProcessTerms.Change(Optional.of(value), Optional.empty());
            item.setOnAction(
                    event -> withSelected(programs -> terms.change(programs, change, "class " + value.word())));
            kind.getItems().add(item);
        }
        table.onDrag(() -> withSelected(commands::drag));
        table.addEventFilter(KeyEvent.KEY_PRESSED, this::keyPressed);
        update();
    }

    private void add(Control control, String id, String help) {
        control.setId(id);
        control.setTooltip(Controls.tooltip(help));
        control.setMinWidth(USE_PREF_SIZE);
        getChildren().add(control);
    }

    /** Orders the change. The box shows the old state until a snapshot confirms the change. */
    private void toggleAutomatic(TermsController terms) {
        boolean automatic = noneAutomatic;
        withSelected(programs -> terms.change(
                programs,
                new ProcessTerms.Change(Optional.empty(), Optional.of(automatic)),
                automatic ? "may be moved automatically" : "never moved automatically"));
        update();
    }

    private void keyPressed(KeyEvent event) {
        if (event.isShortcutDown() || event.isAltDown()) {
            return;
        }
        switch (event.getCode()) {
            case M, ENTER -> choose.fire();
            case B -> best.fire();
            case H, DELETE -> home.fire();
            default -> {
                return;
            }
        }
        event.consume();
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

    /** Enables the commands that fit the selected programs. */
    void update() {
        int movable = 0;
        int away = 0;
        int automatic = 0;
        for (ProgramEntry entry : table.selectedRows(Integer.MAX_VALUE)) {
            ProcessSnapshot program = entry.running();
            if (program != null && entry.takesOrders()) {
                movable++;
                away += program.node().equals(program.key().home()) ? 0 : 1;
                automatic += program.terms().automatic() ? 1 : 0;
            }
        }
        setDisable(movable == 0);
        home.setDisable(away == 0);
        noneAutomatic = movable > 0 && automatic == 0;
        never.setSelected(noneAutomatic);
        never.setIndeterminate(automatic > 0 && automatic < movable);
    }
}
