package org.fulcrum.views.policy;

import java.util.Map;
import java.util.concurrent.Executor;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.views.kit.data.Answer;

/** Sends policy changes to the cluster, one at a time. */
public final class PolicyController {
    private final Operator operator;
    private final PolicyModel model;
    private final Executor fxThread;

    /**
     * Creates a controller for one policy model.
     *
     * @param fxThread executor that runs tasks on the JavaFX thread
     */
    public PolicyController(Operator operator, PolicyModel model, Executor fxThread) {
        this.operator = operator;
        this.model = model;
        this.fxThread = fxThread;
    }

    /**
     * Changes a policy setting. Does nothing if a user has already set the same value, or while another change is
     * pending.
     */
    public void change(String setting, String value) {
        if (model.outcome() == PolicyModel.Outcome.PENDING
                || model.isSet(setting) && model.value(setting).equals(value)) {
            return;
        }
        String change = setting + " " + value;
        model.changeSent(change);
        Answer.deliver(
                operator.changePolicy(Map.of(setting, value)),
                fxThread,
                policy -> model.changeApplied(change, policy),
                why -> model.changeRefused(change, why));
    }
}
