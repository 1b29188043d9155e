package org.fulcrum.views.map.cards;

import java.util.List;
import java.util.stream.Stream;
import javafx.css.PseudoClass;
import javafx.scene.Node;
import javafx.scene.control.Label;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.map.model.Preflight;
import org.fulcrum.views.map.model.PreflightText;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** Panel with the result of a preflight check: whether the move is possible, its estimated cost, and the reasons. */
public final class VerdictPanel extends VBox {
    private static final PseudoClass POSSIBLE = PseudoClass.getPseudoClass("possible");
    private static final PseudoClass IMPOSSIBLE = PseudoClass.getPseudoClass("impossible");
    private static final int MAX_REASONS = 5;

    private final FontIcon icon = new FontIcon(Feather.LOADER);
    private final Label headline = new Label("", icon);
    private final Label estimate = line("caption", "");
    private final Label effect = line("verdict-effect", "");
    private final VBox reasons = new VBox(4);

    /** Creates an empty panel. */
    public VerdictPanel() {
        super(6);
        getStyleClass().add("verdict-panel");
        setId("verdict");
        headline.getStyleClass().add("verdict-headline");
        headline.setWrapText(true);
        getChildren().setAll(headline);
    }

    /** Shows the state of the preflight check for a move to the given node. */
    public void show(Preflight preflight, String node) {
        show(preflight, node, "");
    }

    /** Also shows what the move would do. */
    public void show(Preflight preflight, String node, String effectText) {
        effect.setText(effectText);
        headline.setText(PreflightText.headline(preflight, node));
        icon.setIconCode(icon(preflight));
        estimate.setText(PreflightText.estimate(preflight, node));
        reasons.getChildren().setAll(reasons(preflight));
        getChildren().setAll(headline);
        if (!effectText.isEmpty()) {
            getChildren().add(effect);
        }
        if (!estimate.getText().isEmpty()) {
            getChildren().add(estimate);
        }
        if (!reasons.getChildren().isEmpty()) {
            getChildren().add(reasons);
        }
        pseudoClassStateChanged(POSSIBLE, preflight.allows());
        pseudoClassStateChanged(IMPOSSIBLE, preflight.refuses());
    }

    private static List<Node> reasons(Preflight preflight) {
        if (!(preflight instanceof Preflight.Answered answered)) {
            return List.of();
        }
        return Controls.lines(
                condensed(answered.verdict().reasons()),
                MAX_REASONS,
                VerdictPanel::reason,
                more -> line("caption", "and " + Formats.quantity(more, "more finding")));
    }

    private static List<Reason> condensed(List<Reason> all) {
        return Stream.of(Reason.Severity.BLOCKER, Reason.Severity.WARNING, Reason.Severity.NOTE)
                .flatMap(severity -> NodeWords.condensed(all.stream()
                                .filter(reason -> reason.severity() == severity)
                                .map(Reason::text)
                                .toList())
                        .stream()
                        .map(text -> new Reason(severity, "", text)))
                .toList();
    }

    private static Label reason(Reason reason) {
        Label label = line("reason", reason.text());
        label.setGraphic(new FontIcon(
                switch (reason.severity()) {
                    case BLOCKER -> Feather.SLASH;
                    case WARNING -> Feather.ALERT_TRIANGLE;
                    case NOTE -> Feather.INFO;
                }));
        return label;
    }

    /** Returns the icon next to the headline. */
    public static Feather icon(Preflight preflight) {
        return switch (preflight) {
            case Preflight.SameNode here -> Feather.MAP_PIN;
            case Preflight.Resumable stored -> Feather.PLAY_CIRCLE;
            case Preflight.Checking checking -> Feather.LOADER;
            case Preflight.Unanswered unanswered -> Feather.HELP_CIRCLE;
            case Preflight.Answered answered -> answered.verdict().possible() ? Feather.CHECK_CIRCLE : Feather.SLASH;
        };
    }

    private static Label line(String styleClass, String text) {
        Label label = Controls.label(styleClass, text);
        label.setWrapText(true);
        return label;
    }
}
