package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.DrainOptions;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.jobmanager.order.SiteJobAccess;

/** Handles the requests of {@code drain --jobs}, by asking the drained node. */
record JobDrainVerbs(SiteJobAccess site, RequestFields fields) {
    JsonObject drain() throws OperatorException {
        return LocalReplies.ok(
                "standing",
                SnapshotJson.availability(LocalReplies.await(site.send(
                        fields.text("node"), new JobRequest.Drain(drainOptions(), fields.textOrEmpty("reason"))))));
    }

    JsonObject plan() throws OperatorException {
        return ask("plan", new JobRequest.PlanJobDrain(drainOptions(), fields.texts("rebootOrder")));
    }

    JsonObject state() throws OperatorException {
        return ask("drain", new JobRequest.DrainState());
    }

    JsonObject unmanaged() throws OperatorException {
        return ask("unmanaged", new JobRequest.Unmanaged());
    }

    private JsonObject ask(String name, JobRequest<?> request) throws OperatorException {
        return LocalReplies.withResult(name, site.ask(fields.text("node"), request));
    }

    private DrainOptions drainOptions() throws OperatorException {
        return new DrainOptions(
                fields.numberOrZero("deadlineSeconds"),
                fields.flag("nohup"),
                fields.flag("hibernate"),
                fields.flag("onlyCloses"),
                fields.numberOrZero("keepSeconds"),
                fields.flag("resetConnections"));
    }
}
