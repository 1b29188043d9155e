package org.fulcrum.views.kit.table;

import java.util.function.BooleanSupplier;
import javafx.geometry.HPos;
import javafx.geometry.VPos;
import javafx.scene.control.TableCell;
import javafx.scene.control.skin.TableCellSkin;
import javafx.scene.text.Text;
import org.fulcrum.views.kit.FullTexts;

/**
 * Skin of a table cell with one line of text. With the standard skin, each new text causes a layout pass and a CSS pass
 * for the whole row. This skin only replaces the text.
 */
final class SingleLineCellSkin<T> extends TableCellSkin<T, String> {
    private final Text line = new Text();
    private String shown = "";
    private double shownWidth = -1;

    SingleLineCellSkin(TableCell<T, String> cell) {
        super(cell);
        line.setManaged(false);
        line.setTextOrigin(VPos.CENTER);
        line.fillProperty().bind(cell.textFillProperty());
        line.fontProperty().bind(cell.fontProperty());
        getChildren().setAll(line);
        cell.getProperties().put(FullTexts.IS_CUT_OFF, (BooleanSupplier)
                () -> !line.getText().equals(shown));
        cell.setClip(null); // the text is shortened instead
        unregisterChangeListeners(cell.textProperty());
        registerChangeListener(cell.textProperty(), text -> place());
        registerChangeListener(cell.fontProperty(), font -> shownWidth = -1);
    }

    @Override
    protected void updateChildren() {
        // The line is the only child.
    }

    @Override
    protected void layoutChildren(double x, double y, double width, double height) {
        place();
    }

    private void place() {
        TableCell<T, String> cell = getSkinnable();
        String text = cell.getText() == null ? "" : cell.getText();
        double width = cell.getWidth() - snappedLeftInset() - snappedRightInset();
        if (!text.equals(shown) || width != shownWidth) {
            shown = text;
            shownWidth = width;
            fit(text, width);
        }
        double free = cell.getAlignment().getHpos() == HPos.RIGHT
                ? width - line.getLayoutBounds().getWidth()
                : 0;
        line.setLayoutX(snapPositionX(snappedLeftInset() + free));
        line.setLayoutY(snapPositionY(cell.getHeight() / 2));
    }

    /** Shows as much of a text as fits, with an ellipsis if characters are left out. */
    private void fit(String text, double width) {
        line.setText(text);
        int length = text.length();
        while (length > 0 && line.getLayoutBounds().getWidth() > width) {
            int estimate = (int) (length * width / line.getLayoutBounds().getWidth());
            length = Math.clamp(estimate, 0, length - 1);
            if (length > 0 && Character.isHighSurrogate(text.charAt(length - 1))) {
                length--;
            }
            line.setText(text.substring(0, length) + "…");
        }
    }
}
