package org.fulcrum.views.kit;

import java.util.stream.Collectors;
import javafx.scene.Node;
import javafx.scene.control.Button;
import javafx.scene.control.Labeled;
import javafx.scene.control.TextArea;
import javafx.scene.input.KeyCode;
import javafx.scene.layout.VBox;

/** Layer that shows all shortened texts of a window in full, for users of the keyboard and for copying. */
public final class FullTextLayer extends ModalLayer {
    private static final double WIDTH = 760;
    private static final int LINES = 16;

    /** Lists the shortened texts below a node. */
    public void showTextsOf(Node root) {
        String texts =
                FullTexts.cutOffBelow(root).map(Labeled::getText).distinct().collect(Collectors.joining("\n\n"));
        TextArea area = new TextArea(texts.isEmpty() ? "No text is shortened." : texts);
        area.setId("full-texts");
        area.setEditable(false);
        area.setWrapText(true);
        area.setPrefRowCount(LINES);
        // A text area keeps Escape from reaching the layer.
        area.setOnKeyPressed(event -> {
            if (event.getCode() == KeyCode.ESCAPE) {
                close();
            }
        });
        Button close = Controls.button("full-texts-close", "Close", this::close);
        VBox pane = new VBox(
                12, Controls.label("chooser-title", "Shortened texts"), area, Controls.row(Controls.space(), close));
        pane.getStyleClass().add("plan-frame");
        pane.setMaxSize(WIDTH, USE_PREF_SIZE);
        open(pane, area::requestFocus);
    }
}
