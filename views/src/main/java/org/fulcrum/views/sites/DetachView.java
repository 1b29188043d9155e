package org.fulcrum.views.sites;

import javafx.scene.control.Button;
import javafx.scene.input.KeyCode;
import javafx.scene.input.KeyEvent;
import org.fulcrum.views.kit.SiteBadge;
import org.fulcrum.views.kit.data.HomePalette;
import org.fulcrum.views.plan.PlanView;

/**
 * Detach pane of one other site. Explains what detaching the site means, and shows the progress. Has buttons to detach
 * the site and to attach it again.
 */
public final class DetachView extends PlanView {
    private static final double WIDTH = 620;

    private final DetachModel model;
    private final SiteBadge badge = new SiteBadge();
    private final AwayProcessList processes;

    /** Creates a pane that shows the model and sends user actions to the controller. */
    public DetachView(DetachModel model, DetachController controller, HomePalette palette) {
        super("detach", model, controller);
        this.model = model;
        this.processes = new AwayProcessList(palette);
        addEventFilter(KeyEvent.KEY_PRESSED, DetachView::pressFocusedButton);
        revert.setId("detach-attach");
        revert.setText("Attach again");
        revert.setOnAction(event -> controller.attach());
        confirm.setText("Detach");
        confirm.setOnAction(event -> controller.confirm());
        layOut(WIDTH, header(badge), headline, note, progress, processes, error, buttons());
    }

    /** Presses the focused button on Enter. */
    private static void pressFocusedButton(KeyEvent event) {
        if (event.getCode() == KeyCode.ENTER) {
            if (event.getTarget() instanceof Button button) {
                button.fire();
            }
            event.consume();
        }
    }

    /**
     * Sets the keyboard focus to the Detach button if the pane asks for confirmation, otherwise to the Close button.
     */
    @Override
    protected void takeFocus() {
        if (model.stage() == DetachStage.CONFIRMING) {
            confirm.requestFocus();
        } else {
            close.requestFocus();
        }
    }

    @Override
    protected void render(String site) {
        DetachStage stage = model.stage();
        badge.setVisible(stage != DetachStage.ABSENT);
        if (stage != DetachStage.ABSENT) {
            badge.show(model.attached(), model.progress().remaining());
        }
        showState(
                DetachText.title(stage, site),
                DetachText.headline(model, site),
                DetachText.note(model, site),
                stage == DetachStage.DETACHING);
        processes.show(model.rows());
        boolean confirming = stage == DetachStage.CONFIRMING;
        // A button that is disabled or hidden loses the keyboard focus, and the focus would leave the pane.
        if (confirm.isFocused() && (model.orderPending() || !confirming)) {
            close.requestFocus();
        }
        showButtons(confirming, !confirming && stage != DetachStage.ABSENT);
    }
}
