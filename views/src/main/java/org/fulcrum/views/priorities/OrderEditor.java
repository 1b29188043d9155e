package org.fulcrum.views.priorities;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javafx.css.PseudoClass;
import javafx.scene.control.Label;
import javafx.scene.input.KeyCode;
import javafx.scene.layout.Pane;
import org.fulcrum.views.kit.Controls;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** A list of sites that the user sorts by dragging, or with Shift and the arrow keys. */
final class OrderEditor extends Pane {
    private static final double LINE_HEIGHT = 34;
    private static final double GAP = 4;
    private static final PseudoClass ACCEPTED = PseudoClass.getPseudoClass("accepted");

    private final Consumer<PartnerDraft> onChange;
    private final Map<String, Label> labels = new HashMap<>();
    private PartnerDraft draft = new PartnerDraft(List.of(), List.of(), false);

    OrderEditor(Consumer<PartnerDraft> onChange) {
        this.onChange = onChange;
        setId("partner-order");
    }

    void show(PartnerDraft latest) {
        draft = latest;
        List<String> lines = draft.lines();
        labels.keySet().retainAll(lines);
        getChildren().retainAll(labels.values());
        for (int place = 0; place < lines.size(); place++) {
            String site = lines.get(place);
            boolean isPartner = place < draft.partners().size();
            Label label = labels.computeIfAbsent(site, this::newLabel);
            label.setText(
                    site.equals(PartnerDraft.BORDER)
                            ? (draft.isPublic() ? "accepted last:" : "not accepted:")
                            : (isPartner ? (place + 1) + ".  " : "") + site);
            label.pseudoClassStateChanged(ACCEPTED, isPartner);
            label.setLayoutY(place * LINE_HEIGHT);
        }
        setMinHeight(lines.size() * LINE_HEIGHT);
        setPrefSize(0, getMinHeight());
    }

    private Label newLabel(String site) {
        boolean isBorder = site.equals(PartnerDraft.BORDER);
        Label label = Controls.label(isBorder ? "partner-border" : "partner-line");
        label.setId(isBorder ? "partner-border" : "partner-" + site);
        label.setPrefHeight(LINE_HEIGHT - GAP);
        label.prefWidthProperty().bind(widthProperty());
        if (!isBorder) {
            label.setGraphic(new FontIcon(Feather.MENU));
            label.setFocusTraversable(true);
            label.setAccessibleHelp("Shift and the arrow keys move the site");
            label.setOnMousePressed(event -> {
                label.requestFocus();
                event.consume();
            });
            label.setOnMouseDragged(event -> move(site, (int) Math.floor(
                    sceneToLocal(event.getSceneX(), event.getSceneY()).getY() / LINE_HEIGHT)));
            label.setOnKeyPressed(event -> {
                if (event.isShiftDown() && (event.getCode() == KeyCode.UP || event.getCode() == KeyCode.DOWN)) {
                    move(site, draft.lines().indexOf(site) + (event.getCode() == KeyCode.UP ? -1 : 1));
                    event.consume();
                }
            });
        }
        getChildren().add(label);
        return label;
    }

    private void move(String site, int place) {
        PartnerDraft next = draft.moved(site, place);
        if (!next.equals(draft)) {
            onChange.accept(next);
        }
    }
}
