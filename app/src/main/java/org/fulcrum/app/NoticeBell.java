package org.fulcrum.app;

import java.time.Clock;
import javafx.css.PseudoClass;
import javafx.geometry.Side;
import javafx.scene.control.Button;
import javafx.scene.control.ContextMenu;
import javafx.scene.control.CustomMenuItem;
import javafx.scene.control.Label;
import javafx.scene.control.MenuItem;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.QuestionLayer;
import org.fulcrum.views.kit.Toasts;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Notice;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** Button that counts new notices and lists the latest ones, also after they have left the screen. */
final class NoticeBell extends Button implements Notice.Board {
    private static final int MAX_NOTICES = 12;
    private static final PseudoClass UNREAD = PseudoClass.getPseudoClass("unread");

    private final Notice.Board toasts;
    private final QuestionLayer questions;
    private final Clock clock;
    private final ContextMenu menu = new ContextMenu();
    private int unread;

    /** Creates the button. It passes each notice on to {@code toasts}. */
    NoticeBell(Notice.Board toasts, QuestionLayer questions, Clock clock) {
        super(null, new FontIcon(Feather.BELL));
        this.toasts = toasts;
        this.questions = questions;
        this.clock = clock;
        setId("notices");
        getStyleClass().addAll("flat", "notice-bell");
        setTooltip(Controls.tooltip("Latest notices"));
        MenuItem none = new MenuItem("No notices yet");
        none.setDisable(true);
        menu.getItems().add(none);
        setOnAction(event -> {
            setUnread(0);
            menu.show(this, Side.BOTTOM, 0, 0);
        });
        setUnread(0);
    }

    @Override
    public void show(Notice notice) {
        toasts.show(notice);
        Label text = Controls.label("notice-text", PlainText.of(notice.text()));
        text.setWrapText(true);
        text.setGraphic(new FontIcon(Toasts.icon(notice.tone())));
        Label time = Controls.label("caption", Formats.time(clock.instant(), clock.getZone()));
        menu.getItems().removeIf(MenuItem::isDisable);
        menu.getItems().addFirst(new CustomMenuItem(new VBox(2, time, text)));
        if (menu.getItems().size() > MAX_NOTICES) {
            menu.getItems().removeLast();
        }
        setUnread(Math.min(MAX_NOTICES, unread + 1));
    }

    @Override
    public void withdraw(Notice notice) {
        toasts.withdraw(notice);
    }

    @Override
    public void ask(Notice.Question question) {
        questions.ask(question);
    }

    private void setUnread(int count) {
        unread = count;
        setText(count == 0 ? "" : Integer.toString(count));
        setAccessibleText(Formats.quantity(count, "new notice"));
        pseudoClassStateChanged(UNREAD, count > 0);
    }
}
