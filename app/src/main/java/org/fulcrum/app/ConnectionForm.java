package org.fulcrum.app;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javafx.geometry.Pos;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.control.ProgressIndicator;
import javafx.scene.control.TextField;
import javafx.scene.layout.GridPane;
import javafx.scene.layout.HBox;
import javafx.scene.layout.Priority;
import javafx.scene.layout.Region;
import javafx.scene.layout.StackPane;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.connection.ConnectionSettings;
import org.fulcrum.views.kit.Controls;

/**
 * Form that asks how to reach the cluster. The window shows the form until the console has joined. If joining fails,
 * the form shows the cause.
 */
final class ConnectionForm extends StackPane {
    private final TextField cluster = new TextField();
    private final TextField seeds = new TextField();
    private final TextField name = new TextField(ConsoleOptions.defaultName());
    private final TextField bind = new TextField("auto");
    private final Button join = new Button("Join");
    private final Label message = new Label();
    private final ProgressIndicator busy = new ProgressIndicator();

    /**
     * Creates a form that contains the settings used last.
     *
     * @param onJoin called with the settings when the user presses the Join button
     */
    ConnectionForm(ConsolePreferences preferences, Consumer<ConnectionSettings> onJoin) {
        getStyleClass().add("connection-form");
        cluster.setText(preferences.cluster());
        seeds.setText(String.join(", ", preferences.seeds()));
        seeds.setPromptText("10.77.0.1[7800], 10.77.0.2[7800]");
        seeds.setId("seeds");
        join.setId("join");
        join.setDefaultButton(true);
        join.setMinWidth(Region.USE_PREF_SIZE);
        join.setOnAction(event -> settings().ifPresent(onJoin));
        message.setId("connection-message");
        message.setWrapText(true);
        busy.setPrefSize(18, 18);
        busy.setMinWidth(Region.USE_PREF_SIZE);
        message.setMinHeight(Region.USE_PREF_SIZE);
        busy.setVisible(false);
        getChildren().add(box());
    }

    private VBox box() {
        Label title = Controls.label("chooser-title", "Join a cluster");
        Label description =
                Controls.label("caption", "The console joins the cluster as an observer. It runs no processes.");
        GridPane fields = new GridPane(12, 10);
        row(fields, 0, "Seeds", seeds);
        row(fields, 1, "Cluster", cluster);
        row(fields, 2, "Console name", name);
        row(fields, 3, "Local address", bind);
        HBox foot = new HBox(12, join, busy, message);
        foot.setAlignment(Pos.CENTER_LEFT);
        VBox box = new VBox(14, title, description, fields, foot);
        box.getStyleClass().add("connection-box");
        box.setMaxSize(520, Region.USE_PREF_SIZE);
        return box;
    }

    private static void row(GridPane grid, int at, String text, TextField field) {
        Label label = new Label(text);
        label.setLabelFor(field);
        label.setMinWidth(96);
        GridPane.setHgrow(field, Priority.ALWAYS);
        grid.addRow(at, label, field);
    }

    private Optional<ConnectionSettings> settings() {
        List<String> seedList = ConsoleOptions.split(seeds.getText());
        if (seedList.isEmpty() || name.getText().isBlank()) {
            message.setText("Enter a console name and at least one seed: HOST or HOST[PORT].");
            return Optional.empty();
        }
        return Optional.of(new ConnectionSettings(
                name.getText().strip(),
                cluster.getText().strip(),
                bind.getText().strip(),
                0,
                seedList));
    }

    /** Shows that the console is joining a cluster with the given settings. */
    void showJoining(ConnectionSettings settings) {
        cluster.setText(settings.cluster());
        seeds.setText(String.join(", ", settings.seeds()));
        name.setText(settings.name());
        bind.setText(settings.bindAddress());
        showBusy("Joining…");
    }

    /** Shows what the console is waiting for. */
    void showBusy(String text) {
        join.setDisable(true);
        busy.setVisible(true);
        message.setText(text);
    }

    /** Shows why the console tries again. The user can meanwhile join with other settings. */
    void showRetry(String why) {
        join.setDisable(false);
        message.setText("Still trying; " + why);
    }

    /** Shows why the console could not join the cluster. The user can then change the form and try again. */
    void showFailure(String why) {
        join.setDisable(false);
        busy.setVisible(false);
        message.setText(why);
    }
}
