package org.fulcrum.views.sites;

import java.util.List;
import javafx.geometry.Pos;
import javafx.scene.control.Label;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Region;
import javafx.scene.layout.VBox;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.HomeBadge;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.HomePalette;

/** List of processes that run away from home, one line per process. Each line shows the home node in its colour. */
final class AwayProcessList extends VBox {
    private static final int MAX_ROWS = 8;

    private final HomePalette palette;

    AwayProcessList(HomePalette palette) {
        super(6);
        this.palette = palette;
        setId("detach-processes");
        managedProperty().bind(visibleProperty());
    }

    /** Shows at most {@value #MAX_ROWS} of the given processes, and the number of the rest. */
    void show(List<AwayProcessRow> rows) {
        getChildren()
                .setAll(Controls.lines(
                        rows,
                        MAX_ROWS,
                        this::line,
                        more -> Controls.label("caption", "and " + Formats.count(more) + " more")));
        setVisible(!rows.isEmpty());
    }

    private HBox line(AwayProcessRow row) {
        HomeBadge home = new HomeBadge(palette);
        home.show(row.process().home());
        home.setMinWidth(Region.USE_PREF_SIZE);
        String command = row.command().isBlank() ? "guest" : row.command();
        Label process = Controls.label("figure", command + "  " + row.process().pid() + "  on " + row.node());
        Label state = Controls.label("caption", row.state());
        state.setMinWidth(Region.USE_PREF_SIZE);
        HBox line = new HBox(10, home, process, Controls.space(), state);
        line.setAlignment(Pos.CENTER_LEFT);
        return line;
    }
}
