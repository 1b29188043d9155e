package org.fulcrum.views.sites;

import java.util.concurrent.Executor;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.map.model.SiteCommands;
import org.fulcrum.views.plan.PlanController;

/** Handles the user's actions in the detach pane. Sends orders to detach other sites or to attach them again. */
public final class DetachController extends PlanController implements SiteCommands {
    private final Operator operator;
    private final DetachModel model;

    /**
     * Creates a controller for one detach pane.
     *
     * @param fxThread executor that runs tasks on the JavaFX thread
     */
    public DetachController(Operator operator, DetachModel model, Notice.Board notices, Executor fxThread) {
        super(model, notices, fxThread);
        this.operator = operator;
        this.model = model;
    }

    @Override
    public void detach(String site) {
        model.open(site);
    }

    /** Sends the order to detach the shown site. */
    public void confirm() {
        if (model.stage() == DetachStage.CONFIRMING) {
            orderForSubject(site -> sendOrder(site, SiteOrder.DETACH));
        }
    }

    /** Sends the order to attach the shown site again. */
    public void attach() {
        if (!model.attached()) {
            orderForSubject(this::attach);
        }
    }

    @Override
    public void attach(String site) {
        sendOrder(site, SiteOrder.ATTACH);
    }

    private void sendOrder(String site, SiteOrder order) {
        sendOrder(
                site,
                operator.orderSite(site, order),
                policy -> orderSucceeded(site, order, policy),
                why -> DetachText.failure(site, order, why));
    }

    private void orderSucceeded(String site, SiteOrder order, PolicySnapshot policy) {
        String notice = DetachText.success(site, order);
        switch (order) {
            case DETACH -> showSuccess(site, () -> model.siteDetached(policy), notice);
            case ATTACH -> closeAfterSuccess(site, notice);
        }
    }
}
