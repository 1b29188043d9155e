package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.function.UnaryOperator;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.job.WaitingCommands;
import org.fulcrum.runtime.jobmanager.order.SiteJobAccess;
import org.fulcrum.runtime.jobmanager.readiness.DaemonSurvey;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.node.operator.ClusterOperator;

/**
 * Passes one request about jobs at the local socket to its handler.
 *
 * @param callerPid the process that has sent the request
 * @param launchedProcess replaces a {@code fulcrum-run} by the process for which it stands in
 */
record JobVerbs(
        ClusterOperator.MemberParts member,
        Visibility view,
        RequestFields fields,
        int callerPid,
        UnaryOperator<ProcessKey> launchedProcess,
        MoveReply reply) {
    JsonObject answer(String verb) throws OperatorException, IOException {
        SiteJobAccess site = new SiteJobAccess(
                member.membership(), view, fields.optionalText("home").orElse(member.self()));
        JobArgument name = new JobArgument(site, fields, callerPid, launchedProcess);
        JobQueries queries = new JobQueries(member, site, name, fields, callerPid);
        JobOrderVerbs orders = new JobOrderVerbs(
                site,
                name,
                fields,
                reply,
                member.nodeParts().map(local -> local.jobs().waitingCommands()).orElseGet(WaitingCommands::new));
        JobDrainVerbs drain = new JobDrainVerbs(site, fields);
        return switch (verb) {
            case "jobs" -> queries.list();
            case "job-name" -> LocalReplies.ok("job", new JsonPrimitive(name.resolveName()));
            case "job-state" -> queries.state();
            case "job-signal-check" -> queries.checkSignal();
            case "job-explain" -> orders.explain();
            case "job-migrate" -> orders.migrate();
            case "job-hibernate" -> orders.hibernate();
            case "job-checkpoint" -> orders.checkpoint();
            case "job-resume" -> orders.resume();
            case "job-update" -> orders.update();
            case "job-rooms" -> new RoomVerbs(site, fields).list();
            case "job-make-room" -> new RoomVerbs(site, fields).apply();
            case "job-kill" -> orders.kill();
            case "cancel" -> new MoveCancellation(orders, name, reply.operator()).cancel();
            case "job-store" -> new JobStoreVerb(member, site, fields).check();
            case "job-store-attention" -> new JobStoreVerb(member, site, fields).attention();
            case "job-protection-notice" -> new JobStoreVerb(member, site, fields).notice(callerPid);
            case "job-resolve" -> new JobResolution(site, name, fields).resolve();
            case "job-drain" -> drain.drain();
            case "job-drain-plan" -> drain.plan();
            case "job-drain-state" -> drain.state();
            case "job-readiness" ->
                LocalReplies.ok(
                        "survey",
                        JobJson.GSON.toJsonTree(
                                DaemonSurvey.ofSite(site, fields.flag("local"), fields.texts("shared"))));
            case "job-unmanaged" -> drain.unmanaged();
            default -> throw new OperatorException("unknown-verb", "no such verb: " + verb);
        };
    }
}
