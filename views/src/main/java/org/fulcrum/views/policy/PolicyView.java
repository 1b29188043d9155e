package org.fulcrum.views.policy;

import java.util.Map;
import java.util.Optional;
import javafx.css.PseudoClass;
import javafx.scene.control.Button;
import javafx.scene.control.Label;
import javafx.scene.control.ScrollPane;
import javafx.scene.layout.ColumnConstraints;
import javafx.scene.layout.GridPane;
import javafx.scene.layout.HBox;
import javafx.scene.layout.StackPane;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.Screen;
import org.fulcrum.views.kit.data.SnapshotIndex;
import org.kordamp.ikonli.feather.Feather;
import org.kordamp.ikonli.javafx.FontIcon;

/** Screen that shows the current policy, who changed it last, and the values that the user can select. */
public final class PolicyView extends ScrollPane implements Screen {
    private static final PseudoClass REFUSED = PseudoClass.getPseudoClass("refused");
    private static final double MAX_WIDTH = 980;
    private static final double NAME_COLUMN_WIDTH = 180;

    private final PolicyModel model;
    private final Label question = Controls.paragraph("policy-question", "figure");
    private final Label refusal = Controls.paragraph("policy-refusal", "screen-warning");
    private final Button confirm;
    private final HBox confirmation;
    private final ChoiceList automation;
    private final ChoiceList aggressiveness;
    private final Label reported = Controls.label("section-title");
    private final Label lastChange = Controls.label("caption");
    private final FontIcon icon = new FontIcon(Feather.CHECK_CIRCLE);
    private final Label changeStatus = new Label("", icon);
    private final Label individualSettingsTitle = Controls.label("section-title", "Sites and revocations");
    private final ParameterGrid parameters;
    private final ScheduleSettings schedules;
    private final GridPane individualSettings = new GridPane(16, 6);

    /** Creates a view that shows the model and sends user actions to the controller. */
    public PolicyView(PolicyModel model, PolicyController controller, ScheduleSettings schedules) {
        this.model = model;
        this.schedules = schedules;
        parameters = new ParameterGrid(model, this::propose);
        automation = new ChoiceList(
                "Automation",
                "Which moves the cluster makes automatically.",
                PolicyChoice.AUTOMATION,
                PolicyChoice.AUTOMATION_CHOICES,
                choice -> propose(PolicyChoice.AUTOMATION, choice));
        aggressiveness = new ChoiceList(
                "Aggressiveness",
                "How easily the cluster moves programs. Each value sets how much better the new node must be, how long"
                        + " a program then stays there at least, and how many programs move at a time.",
                PolicyChoice.AGGRESSIVENESS,
                PolicyChoice.AGGRESSIVENESS_CHOICES,
                choice -> propose(PolicyChoice.AGGRESSIVENESS, choice));
        confirm = Controls.button(
                "policy-confirm",
                "Change",
                () -> model.proposal()
                        .ifPresent(proposal -> controller.change(
                                proposal.setting(), proposal.choice().value())));
        confirm.getStyleClass().add("accent");
        confirmation = Controls.row(
                question,
                Controls.space(),
                Controls.button("policy-cancel", "Cancel", () -> model.propose(Optional.empty())),
                confirm);
        confirmation.getStyleClass().add("policy-question");
        getStyleClass().add("policy-view");
        setFitToWidth(true);
        setContent(content());
        model.onChange(this::render);
        render();
    }

    private VBox content() {
        reported.setId("policy-reported");
        reported.setWrapText(true);
        lastChange.setId("policy-author");
        lastChange.setWrapText(true);
        changeStatus.setId("policy-answer");
        changeStatus.setWrapText(true);
        changeStatus.getStyleClass().add("policy-answer");
        individualSettings.setId("policy-single");
        individualSettings.getColumnConstraints().add(new ColumnConstraints(NAME_COLUMN_WIDTH));
        GridPane choices = new GridPane(20, 0);
        ColumnConstraints half = new ColumnConstraints();
        half.setPercentWidth(50);
        choices.getColumnConstraints().addAll(half, half);
        choices.addRow(0, automation, aggressiveness);
        VBox content = new VBox(
                12,
                new StackPane(new VBox(4, reported, lastChange, refusal), confirmation),
                choices,
                changeStatus,
                Controls.label("section-title", "Parameters"),
                parameters,
                schedules,
                individualSettingsTitle,
                individualSettings);
        Controls.collapseWhenHidden(changeStatus, individualSettingsTitle, individualSettings);
        content.setMaxWidth(MAX_WIDTH);
        content.getStyleClass().add("policy-content");
        return content;
    }

    /**
     * Asks the user to confirm a change. JavaFX has already marked the pressed button, so the current value is marked
     * again.
     */
    private void propose(String setting, PolicyChoice choice) {
        boolean isCurrent = model.isSet(setting) && model.value(setting).equals(choice.value());
        model.propose(isCurrent ? Optional.empty() : Optional.of(new PolicyModel.Proposal(setting, choice)));
        if (!isCurrent) {
            setVvalue(0);
            confirm.requestFocus();
        }
    }

    @Override
    public void show(SnapshotIndex cluster) {
        model.apply(cluster);
        schedules.show(cluster);
    }

    private void render() {
        automation.mark(model.value(PolicyChoice.AUTOMATION));
        aggressiveness.mark(model.value(PolicyChoice.AGGRESSIVENESS));
        reported.setText(model.reportedAutomation());
        question.setText(model.proposal().isPresent() ? model.question() : "\n");
        confirmation.setVisible(model.proposal().isPresent());
        refusal.setText(model.refusal().map(cause -> "A change " + cause + ".").orElse(""));
        automation.setDisable(model.refusal().isPresent());
        aggressiveness.setDisable(model.refusal().isPresent());
        parameters.setDisable(model.refusal().isPresent());
        parameters.render();
        lastChange.setText(model.lastChange());
        changeStatus.setText(model.statusText());
        changeStatus.setVisible(!model.statusText().isEmpty());
        boolean refused = model.outcome() == PolicyModel.Outcome.REFUSED;
        changeStatus.pseudoClassStateChanged(REFUSED, refused);
        icon.setIconCode(
                switch (model.outcome()) {
                    case NONE, CHANGED -> Feather.CHECK_CIRCLE;
                    case PENDING -> Feather.LOADER;
                    case REFUSED -> Feather.ALERT_TRIANGLE;
                });
        renderIndividualSettings(model.individualSettings());
    }

    private void renderIndividualSettings(Map<String, String> settings) {
        individualSettings.getChildren().clear();
        settings.forEach((name, value) -> {
            Label caption = Controls.label("caption", PlainText.of(name));
            Label figure = Controls.label("figure", PlainText.of(value));
            individualSettings.addRow(individualSettings.getRowCount(), caption, figure);
        });
        individualSettings.setVisible(!settings.isEmpty());
        individualSettingsTitle.setVisible(!settings.isEmpty());
    }
}
