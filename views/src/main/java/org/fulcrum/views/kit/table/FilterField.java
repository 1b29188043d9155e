package org.fulcrum.views.kit.table;

import atlantafx.base.controls.CustomTextField;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyEvent;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** Text field that filters a table. Escape clears the field, and the Down key moves the focus to the table. */
public final class FilterField extends CustomTextField {
    /** Creates an empty field for a table. */
    public FilterField(String id, String prompt, SteadyTable<?> table) {
        setId(id);
        getStyleClass().add("filter-field");
        setLeft(new FontIcon(Feather.SEARCH));
        setPromptText(prompt);
        setAccessibleText("filter");
        addEventFilter(KeyEvent.KEY_PRESSED, event -> {
            if (event.getCode() == KeyCode.ESCAPE && !words().isEmpty()) {
                clear();
                event.consume();
            } else if (event.getCode() == KeyCode.DOWN) {
                if (table.selectedCount() == 0) {
                    table.getSelectionModel().selectFirst();
                }
                table.requestFocus();
                event.consume();
            }
        });
    }

    /** Returns the text of the field, never null. */
    public String words() {
        return getText() == null ? "" : getText();
    }
}
