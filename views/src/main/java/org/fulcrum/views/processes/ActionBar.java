package org.fulcrum.views.processes;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.JobEntry;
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
    private final JobCommands jobs;
    private Access access = Access.UNKNOWN;

    ActionBar(SteadyTable<ProgramEntry> table, ProgramCommands commands, JobCommands jobs, TermsController terms) {
        super(8);
        this.table = table;
        this.jobs = jobs;
        setAlignment(Pos.CENTER_RIGHT);
        add(choose, "programs-move", "Choose a node for the selected programs (M)");
        add(best, "programs-best", "Move each selected program to its best node (B)");
        add(home, "programs-home", "Send the selected programs to their home nodes (H)");
        add(kind, "programs-class", "Urgent programs get the better nodes first, overdue programs last");
        add(never, "programs-never", "Move the selected programs only when a person orders a move or a drain");
        choose.setOnAction(event -> withJobOr(jobs::chooseHome, commands::chooseNode));
        best.setOnAction(event -> withJobOr(
                id -> jobs.moveJob(id, new Destination.Best()),
                programs -> commands.move(programs, new Destination.Best())));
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
        table.onDrag(() -> withJobOr(jobs::dragJob, commands::drag));
        table.addEventFilter(KeyEvent.KEY_PRESSED, this::keyPressed);
        setDisable(true);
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
        never.setSelected(noneAutomatic);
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

    /** Returns the job, if the row of one living job is the whole selection. */
    private Optional<JobEntry> onlyJob() {
        return table.selectedCount() == 1
                ? table.selectedRows(1).stream()
                        .findFirst()
                        .flatMap(ProgramEntry::job)
                        .filter(job -> !job.hasEnded())
                : Optional.empty();
    }

    /** Parts move one by one. So a job with parts opens its page, where the user chooses a part. */
    private void withJobOr(Consumer<String> ofJob, Consumer<List<ProcessKey>> ofPrograms) {
        onlyJob()
                .ifPresentOrElse(
                        job -> {
                            if (job.hasParts()) {
                                jobs.showJob(job.id());
                            } else {
                                ofJob.accept(job.id());
                            }
                        },
                        () -> withSelected(ofPrograms));
    }

    /** Returns the selected programs. A job stands for its processes. */
    private List<ProcessSnapshot> selected() {
        Map<ProcessKey, ProcessSnapshot> programs = new LinkedHashMap<>();
        for (ProgramEntry entry : table.selectedRows(Integer.MAX_VALUE)) {
            entry.job().ifPresent(job -> job.processes().forEach(process -> programs.put(process.key(), process)));
            if (entry.takesOrders()) {
                programs.put(entry.key(), Objects.requireNonNull(entry.running()));
            }
        }
        return List.copyOf(programs.values());
    }

    private void withSelected(Consumer<List<ProcessKey>> command) {
        List<ProcessKey> programs = selected().stream()
                .filter(program -> access.refusalForProgramsOf(program.user()).isEmpty())
                .map(ProcessSnapshot::key)
                .toList();
        if (!programs.isEmpty()) {
            command.accept(programs);
        }
    }

    /** Enables the commands that fit the selected programs. Returns why the role of the user permits none. */
    Optional<String> update(Access latest) {
        access = latest;
        int movable = 0;
        int away = 0;
        int automatic = 0;
        Optional<String> refusal = Optional.empty();
        for (ProcessSnapshot program : selected()) {
            Optional<String> own = access.refusalForProgramsOf(program.user());
            if (own.isPresent()) {
                refusal = own;
                continue;
            }
            movable++;
            away += program.node().equals(program.key().home()) ? 0 : 1;
            automatic += program.terms().automatic() ? 1 : 0;
        }
        setDisable(movable == 0);
        choose.setText(
                onlyJob().map(job -> job.hasParts() ? "Parts…" : "New home…").orElse("Move to…"));
        best.setDisable(onlyJob().filter(JobEntry::hasParts).isPresent());
        home.setDisable(away == 0);
        noneAutomatic = movable > 0 && automatic == 0;
        never.setSelected(noneAutomatic);
        never.setIndeterminate(automatic > 0 && automatic < movable);
        return movable == 0 ? refusal : Optional.empty();
    }
}
