package org.fulcrum.app;

import java.util.List;
import javafx.geometry.Pos;
import javafx.scene.control.Label;
import javafx.scene.layout.HBox;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.views.kit.AgeLabel;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.SnapshotIndex;

/**
 * Status line at the bottom of the window. Shows the number of nodes and programs, the connection, and the age of the
 * latest news. Only the text about the connection is shortened in a narrow window.
 */
final class StatusLine extends HBox {
    private final NewsWatch news;
    private final Label connection = caption("status-connection");
    private final Label members = caption("status-members");
    private final Label processes = caption("status-processes");
    private final AgeLabel age = new AgeLabel();

    StatusLine(NewsWatch news) {
        super(24);
        this.news = news;
        getStyleClass().add("console-status");
        setAlignment(Pos.CENTER_LEFT);
        List.of(members, processes, age).forEach(figure -> figure.setMinWidth(USE_PREF_SIZE));
        getChildren().addAll(members, processes, connection, Controls.space(), age);
    }

    void connection(String text) {
        connection.setText(text);
        connection.setTooltip(Controls.tooltip(text));
    }

    void show(SnapshotIndex cluster) {
        ClusterSnapshot snapshot = cluster.snapshot();
        long nodes = cluster.nodes().stream()
                .filter(node -> !cluster.isDown(node.name()))
                .count();
        String sites = snapshot.sites().size() < 2
                ? ""
                : " of " + Formats.quantity(snapshot.sites().size(), "site");
        int observers = snapshot.nodes().size() - cluster.nodes().size();
        members.setText(Formats.quantity(nodes, "node") + sites + ", " + Formats.quantity(observers, "observer"));
        processes.setText(Formats.quantity(cluster.runningCount(), "program"));
    }

    void updateAge() {
        age.show(news.silence().toMillis());
    }

    private static Label caption(String id) {
        Label label = Controls.label("caption");
        label.setId(id);
        return label;
    }
}
