package org.fulcrum.views.drain;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import javafx.scene.control.Label;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.NodeWords;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * List of the programs that cannot leave a node, each with its full reason. The reasons are too long for a table
 * column.
 */
final class BlockedProgramList extends VBox {
    private static final int MAX_ROWS = 4;
    private static final int MAX_CHARACTERS = 180;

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
        List<List<ProgramRow>> staying = List.copyOf(programs.stream()
                .filter(ProgramRow::blocked)
                .collect(Collectors.groupingBy(
                        row -> NodeWords.withoutNumbers(row.state()), LinkedHashMap::new, Collectors.toList()))
                .values());
        getChildren()
                .setAll(Controls.lines(
                        staying,
                        MAX_ROWS,
                        BlockedProgramList::line,
                        more -> label("and " + Formats.count(more) + " more")));
        setVisible(!staying.isEmpty());
    }

    /** Returns one line for all programs that stay for the same reason. */
    private static Label line(List<ProgramRow> alike) {
        ProgramRow row = alike.getFirst();
        FontIcon icon = new FontIcon(Feather.ALERT_TRIANGLE);
        icon.getStyleClass().add("stays-icon");
        Label line = label(row.process()
                + (alike.size() > 1 ? " and " + (alike.size() - 1) + " more, each " : " ")
                + PlainText.shortened(row.state(), MAX_CHARACTERS));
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
