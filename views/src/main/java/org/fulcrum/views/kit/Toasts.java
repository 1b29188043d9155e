package org.fulcrum.views.kit;

import atlantafx.base.controls.Notification;
import atlantafx.base.theme.Styles;
import java.util.Locale;
import javafx.animation.PauseTransition;
import javafx.geometry.Pos;
import javafx.scene.control.Button;
import javafx.scene.layout.Region;
import javafx.scene.layout.VBox;
import javafx.util.Duration;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.views.kit.data.Notice;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/**
 * Shows notices in a corner on top of the screens, newest first. Neutral and success notices disappear after 8 s,
 * warnings after 20 s. Notices of a loss stay until the user closes them. At most {@value #MAX_NOTICES} notices are
 * shown; a new notice then removes the oldest. The notices are part of the scene and do not open a window.
 */
public final class Toasts extends VBox implements Notice.Board {
    /** Max number of notices shown at the same time. */
    public static final int MAX_NOTICES = 4;

    private static final Duration DISPLAY_TIME = Duration.seconds(8);
    private static final Duration WARNING_TIME = Duration.seconds(20);

    /** Creates an empty list of notices. */
    public Toasts() {
        super(8);
        getStyleClass().add("toasts");
        setAlignment(Pos.BOTTOM_RIGHT);
        setPickOnBounds(false);
        setMaxSize(Region.USE_PREF_SIZE, Region.USE_PREF_SIZE);
    }

    @Override
    public void show(Notice notice) {
        Notification toast = new Notification(PlainText.of(notice.text()), new FontIcon(icon(notice.tone())));
        toast.getStyleClass().addAll(Styles.ELEVATED_1, "toast", toneClass(notice.tone()));
        toast.setAccessibleText(notice.tone().name().toLowerCase(Locale.ROOT) + ": " + PlainText.of(notice.text()));
        toast.setOnClose(event -> getChildren().remove(toast));
        notice.action().ifPresent(action -> toast.getPrimaryActions().setAll(button(action, toast)));
        toast.setUserData(notice);
        getChildren().addFirst(toast);
        if (getChildren().size() > MAX_NOTICES) {
            getChildren().removeLast();
        }
        if (notice.tone() != Notice.Tone.DANGER) {
            removeAfter(notice.tone() == Notice.Tone.WARNING ? WARNING_TIME : DISPLAY_TIME, toast);
        }
    }

    @Override
    public void withdraw(Notice notice) {
        getChildren().removeIf(toast -> notice.equals(toast.getUserData()));
    }

    private Button button(Notice.Action action, Notification toast) {
        Button button = new Button(action.label());
        button.setOnAction(event -> {
            getChildren().remove(toast);
            action.callback().run();
        });
        return button;
    }

    private void removeAfter(Duration delay, Notification toast) {
        PauseTransition stay = new PauseTransition(delay);
        stay.setOnFinished(event -> {
            // Otherwise a click that is meant for the notice would hit the screen behind it.
            if (toast.isHover() && toast.getParent() != null) {
                stay.playFromStart();
            } else {
                getChildren().remove(toast);
            }
        });
        stay.play();
    }

    private static String toneClass(Notice.Tone tone) {
        return switch (tone) {
            case NEUTRAL -> Styles.ACCENT;
            case SUCCESS -> Styles.SUCCESS;
            case WARNING -> Styles.WARNING;
            case DANGER -> Styles.DANGER;
        };
    }

    /** Returns the icon of a tone. */
    public static Feather icon(Notice.Tone tone) {
        return switch (tone) {
            case NEUTRAL -> Feather.INFO;
            case SUCCESS -> Feather.CHECK_CIRCLE;
            case WARNING -> Feather.ALERT_TRIANGLE;
            case DANGER -> Feather.X_OCTAGON;
        };
    }
}
