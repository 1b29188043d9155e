package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.fulcrum.runtime.jobmanager.order.SiteJobAccess;

/** Handles the requests about the plans that make room for waiting Slurm jobs. */
record RoomVerbs(SiteJobAccess site, RequestFields fields) {
    JsonObject list() throws OperatorException {
        return LocalReplies.ok("rooms", ApiJson.write(site.ask(site.self(), new JobRequest.ListRooms(true))));
    }

    JsonObject apply() throws OperatorException {
        return LocalReplies.ok(
                "room", ApiJson.write(site.ask(site.self(), new JobRequest.MakeRoom(fields.text("job"), true))));
    }
}
