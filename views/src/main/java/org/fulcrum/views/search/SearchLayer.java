package org.fulcrum.views.search;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import javafx.geometry.Pos;
import javafx.scene.control.Label;
import javafx.scene.control.ListCell;
import javafx.scene.control.ListView;
import javafx.scene.control.TextField;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyEvent;
import javafx.scene.layout.HBox;
import javafx.scene.layout.VBox;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.ModalLayer;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.fulcrum.views.kit.table.ListKeys;
import org.jspecify.annotations.Nullable;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** Layer on top of the screens with the search field and its matches. The matches change only when the user types. */
public final class SearchLayer extends ModalLayer {
    private static final double ROW_HEIGHT = 44;
    private static final int ROWS = 7;
    private static final double WIDTH = 620;

    private final Executor fxThread;
    private final Executor background;
    private final Consumer<Match> onChoice;
    private final TextField field = new TextField();
    private final ListView<Match> list = new ListView<>();
    private final Label emptyText = Controls.label("placeholder-text");
    private final VBox box =
            new VBox(12, field, list, Controls.label("caption", "Arrow keys choose, Enter opens, Escape closes"));
    private @Nullable SnapshotIndex cluster;
    private boolean searching;
    private boolean chooseFirstMatch;

    /** Creates a hidden layer. {@code onChoice} receives the match that the user opens. */
    public SearchLayer(Executor fxThread, Executor background, Consumer<Match> onChoice) {
        this.fxThread = fxThread;
        this.background = background;
        this.onChoice = onChoice;
        box.setId("search");
        box.getStyleClass().add("node-chooser");
        box.setMaxSize(WIDTH, USE_PREF_SIZE);
        field.setId("search-field");
        field.setPromptText("Node, program, user or command");
        field.setAccessibleText("search");
        field.textProperty().subscribe(this::search);
        // Enter is often pressed before the matches of the last letter have arrived.
        addEventFilter(KeyEvent.KEY_PRESSED, event -> {
            if (event.getCode() == KeyCode.ENTER && searching) {
                chooseFirstMatch = true;
                event.consume();
            }
        });
        list.setId("search-matches");
        list.setFixedCellSize(ROW_HEIGHT);
        list.setPrefHeight(ROWS * ROW_HEIGHT + 4);
        list.setPlaceholder(emptyText);
        list.setCellFactory(view -> new MatchCell());
        ListKeys.install(box, list, this::choose, this::close);
    }

    /** Stores the snapshot for the next search. */
    public void apply(SnapshotIndex latest) {
        cluster = latest;
    }

    /** Opens the search with an empty field. */
    public void begin() {
        field.clear();
        open(box, field::requestFocus);
    }

    private void search(String text) {
        SnapshotIndex searched = cluster;
        searching = searched != null;
        chooseFirstMatch = false;
        emptyText.setText(text.isBlank() ? "Type a name, a pid or a part of a command" : "Nothing was found");
        if (searched != null) {
            background.execute(() -> {
                List<Match> matches = Search.find(searched, text);
                fxThread.execute(() -> found(text, matches));
            });
        }
    }

    private void found(String text, List<Match> matches) {
        if (text.equals(field.getText())) {
            searching = false;
            list.getItems().setAll(matches);
            list.getSelectionModel().selectFirst();
            list.scrollTo(0);
            if (chooseFirstMatch && !matches.isEmpty()) {
                choose(matches.getFirst());
            }
        }
    }

    private void choose(Match match) {
        close();
        onChoice.accept(match);
    }

    private final class MatchCell extends ListCell<Match> {
        private final FontIcon icon = new FontIcon(Feather.SERVER);
        private final Label title = Controls.label("match-title");
        private final Label detail = Controls.label("caption");
        private final HBox row = new HBox(10, icon, new VBox(1, title, detail));

        MatchCell() {
            row.setAlignment(Pos.CENTER_LEFT);
            setPrefWidth(0);
            setOnMouseClicked(event -> Optional.ofNullable(getItem()).ifPresent(SearchLayer.this::choose));
        }

        @Override
        protected void updateItem(@Nullable Match match, boolean empty) {
            super.updateItem(match, empty);
            setGraphic(empty || match == null ? null : row);
            if (!empty && match != null) {
                title.setText(match.title());
                detail.setText(match.detail());
                icon.setIconCode(
                        switch (match) {
                            case Match.OfNode node -> Feather.SERVER;
                            case Match.OfUser user -> Feather.USER;
                            case Match.OfProgram program -> Feather.TERMINAL;
                        });
                setAccessibleText(match.title() + ", " + match.detail());
            }
        }
    }
}
