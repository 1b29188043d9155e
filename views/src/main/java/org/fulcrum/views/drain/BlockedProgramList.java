package org.fulcrum.views.drain;

import java.util.List;
import javafx.scene.control.Label;
import javafx.scene.layout.VBox;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * List of the programs that cannot leave a node, each with its full reason. The reasons are too long for a table
 * column.
 */
final class BlockedProgramList extends VBox {
    private static final int MAX_ROWS = 4;

    BlockedProgramList() {
        super(4);
        setId("drain-stays");
        managedProperty().bind(visibleProperty());
    }

    /**
     * Shows the programs that cannot leave, and ignores all others. Shows at most {@value #MAX_ROWS} programs and the
     * number of the rest.
     */
    void show(List<ProgramRow> programs) {
        List<ProgramRow> staying = programs.stream().filter(ProgramRow::blocked).toList();
        getChildren()
                .setAll(Controls.lines(
                        staying,
                        MAX_ROWS,
                        BlockedProgramList::line,
                        more -> label("and " + Formats.count(more) + " more")));
        setVisible(!staying.isEmpty());
    }

    private static Label line(ProgramRow row) {
        FontIcon icon = new FontIcon(Feather.ALERT_TRIANGLE);
        icon.getStyleClass().add("stays-icon");
        Label line = label(row.process() + " " + row.state());
        line.setGraphic(icon);
        return line;
    }

    private static Label label(String text) {
        Label label = Controls.label("figure", text);
        label.setWrapText(true);
        label.setMinHeight(USE_PREF_SIZE);
        return label;
    }
}
