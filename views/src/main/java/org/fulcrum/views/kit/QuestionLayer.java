package org.fulcrum.views.kit;

import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.views.kit.data.Notice;

/** Layer on top of all other panes that asks before an action that cannot be undone. */
public final class QuestionLayer extends ModalLayer {
    private static final double WIDTH = 480;

    /** Shows a question. Escape and the button that has the focus leave everything as it is. */
    public void ask(Notice.Question question) {
        Label title = Controls.paragraph("question-title", "chooser-title");
        Label text = Controls.paragraph("question-text", "question-text");
        title.setText(PlainText.of(question.title()));
        text.setText(PlainText.of(question.text()));
        Button cancel = Controls.button("question-cancel", "Cancel", this::close);
        Button confirm = Controls.button("question-confirm", question.action().label(), () -> {
            close();
            question.action().callback().run();
        });
        confirm.getStyleClass().add("danger");
        VBox pane = new VBox(12, title, text, Controls.row(Controls.space(), confirm, cancel));
        pane.getStyleClass().add("plan-frame");
        pane.setMaxSize(WIDTH, USE_PREF_SIZE);
        open(pane, cancel::requestFocus);
    }
}
