package org.fulcrum.views.job;

import java.util.function.Consumer;
import javafx.scene.layout.Priority;
import javafx.scene.layout.VBox;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.PartEntry;
import org.fulcrum.views.kit.data.RowMark;
import org.fulcrum.views.kit.table.IndexedRows;
import org.fulcrum.views.kit.table.SteadyTable;

/** The parts of a job with their present nodes. The selected part is the subject of the job's page. */
final class PartTable extends VBox {
    private final SteadyTable<PartEntry> table =
            new SteadyTable<>("job-parts", part -> part.report().isEmpty() ? RowMark.WARNING : RowMark.NONE);
    private boolean isUpdating;

    /** Creates the table. {@code onChoice} gets the id of the part that the user selects. */
    PartTable(Consumer<String> onChoice) {
        super(8);
        table.setAccessibleText("parts of the job");
        table.addColumn("Part", 110, PartEntry::name);
        table.addColumn("Runs on", 110, PartEntry::node);
        table.addWideColumn("State", 160, PartEntry::state);
        table.addNumberColumn(
                "Processes",
                90,
                part -> part.report()
                        .map(report -> Formats.count(report.job().members().size()))
                        .orElse(""));
        table.setMinHeight(0);
        table.setPrefHeight(0);
        table.onSelection(() -> {
            if (!isUpdating) {
                table.selectedRows(1).forEach(part -> onChoice.accept(part.id()));
            }
        });
        setMinHeight(0);
        setVgrow(table, Priority.ALWAYS);
        setVgrow(this, Priority.ALWAYS);
        Controls.collapseWhenHidden(this);
        getChildren().addAll(Controls.label("section-title", "Parts"), table);
    }

    /** Lists all parts of a job, and selects the given part. Hides the table for a job without parts. */
    void show(JobEntry job) {
        isUpdating = true;
        setVisible(job.hasParts());
        table.show(new IndexedRows<>(job.parts(), PartEntry::id));
        if (table.selectedRows(1).stream().noneMatch(part -> part.id().equals(job.id()))) {
            table.getSelectionModel().select(table.rows().positionOf(job.id()));
        }
        isUpdating = false;
    }
}
