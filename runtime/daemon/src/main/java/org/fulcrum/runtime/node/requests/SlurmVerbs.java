package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.fulcrum.runtime.jobmanager.NodeJobs;
import org.fulcrum.runtime.linux.net.PeerCredentials;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.node.operator.ClusterOperator;
import org.fulcrum.runtime.security.Action;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.requeue.NetworkStarts;
import org.fulcrum.runtime.slurm.requeue.SlurmJobs;

/** Handles the requests about Slurm at the local socket, whose verbs begin with {@code slurm-}. */
final class SlurmVerbs {
    private SlurmVerbs() {}

    /** Answers Slurm's Prolog when the guests have made room for a job. */
    static JsonObject prolog(ClusterOperator.MemberParts member, Caller caller) throws OperatorException {
        caller.require(Action.NODE_REQUEST);
        return LocalReplies.ok(
                "hasRoom",
                new JsonPrimitive(
                        member.nodeParts().map(node -> node.slurm().makeRoom()).orElse(true)));
    }

    /** Tells a proxy whether it must wait for a job that has moved, instead of starting its script. */
    static JsonObject start(ClusterOperator.MemberParts member, PeerCredentials caller) throws OperatorException {
        NodeJobs jobs = jobsOf(member);
        SlurmJobs.Start start = jobs.slurm()
                .answerProxy(caller.pid(), caller.uid(), () -> jobs.starts().plannedBy(caller.pid(), caller.uid()));
        JsonObject answer = LocalReplies.ok("job", new JsonPrimitive(start.job().orElse("")));
        if (start.restarts()) {
            answer.addProperty("restarts", true);
        }
        start.network().ifPresent(id -> answer.addProperty("network", id));
        start.warning().ifPresent(text -> answer.addProperty("warning", text));
        return answer;
    }

    /** Tells a proxy whose script was killed whether the job is only stored for its first checkpoint. */
    static JsonObject killed(ClusterOperator.MemberParts member, PeerCredentials caller) throws OperatorException {
        return LocalReplies.ok(
                "job",
                new JsonPrimitive(jobsOf(member)
                        .slurm()
                        .answerKill(caller.pid(), caller.uid())
                        .orElse("")));
    }

    /** Tells a proxy that has got SIGTERM whether its job restarts from a checkpoint. */
    static JsonObject signal(ClusterOperator.MemberParts member, PeerCredentials caller) throws OperatorException {
        return LocalReplies.ok(
                "restarts", new JsonPrimitive(jobsOf(member).slurm().answerSignal(caller.pid(), caller.uid())));
    }

    /** Answers whether a holder that has got SIGTERM must delay the signal for its tasks. */
    static JsonObject taskSignal(ClusterOperator.MemberParts member, PeerCredentials caller) throws OperatorException {
        return LocalReplies.ok(
                "delays", new JsonPrimitive(jobsOf(member).slurm().delaysSignal(caller.pid(), caller.uid())));
    }

    /** Answers whether the job of a proxy or a holder has got the signal of --signal in an earlier allocation. */
    static JsonObject warned(ClusterOperator.MemberParts member, PeerCredentials caller) throws OperatorException {
        return LocalReplies.ok(
                "warned", new JsonPrimitive(jobsOf(member).slurm().wasWarned(caller.pid())));
    }

    /** Answers whether the daemon finds Slurm's commands. Its PATH may differ from that of an administrator. */
    static JsonObject commands() {
        return LocalReplies.ok("found", new JsonPrimitive(SlurmController.isInstalled()));
    }

    /** Warns a proxy whose job may not get its total time. */
    static JsonObject totalTime(ClusterOperator.MemberParts member, PeerCredentials caller) throws OperatorException {
        return checked(jobsOf(member).slurm().checkTotalTime(caller.pid(), caller.uid()));
    }

    /** Gives a proxy that ends without a script the last line of its job's output, if there is one. */
    static JsonObject end(ClusterOperator.MemberParts member, PeerCredentials caller) throws OperatorException {
        return checked(jobsOf(member).slurm().answerEnd(caller.pid(), caller.uid()));
    }

    private static JsonObject checked(Optional<String> warning) {
        JsonObject answer = LocalReplies.ok("checked", new JsonPrimitive(true));
        warning.ifPresent(text -> answer.addProperty("warning", text));
        return answer;
    }

    /** Returns the path of the status file of a proxy's job, or the empty text. */
    static JsonObject statusFile(ClusterOperator.MemberParts member, PeerCredentials caller) throws OperatorException {
        return LocalReplies.ok(
                "path",
                new JsonPrimitive(jobsOf(member)
                        .slurm()
                        .statusFile(caller.pid(), caller.uid())
                        .map(Path::toString)
                        .orElse("")));
    }

    /** Starts the parts for a proxy that has got the id of a job with a job network. */
    static JsonObject network(ClusterOperator.MemberParts member, PeerCredentials caller) throws OperatorException {
        NetworkStarts.Result result = jobsOf(member).slurm().networks().start(caller);
        JsonObject answer = LocalReplies.ok("started", new JsonPrimitive(result.hasStarted()));
        result.warning().ifPresent(text -> answer.addProperty("warning", text));
        return answer;
    }

    private static NodeJobs jobsOf(ClusterOperator.MemberParts member) throws OperatorException {
        return member.nodeParts()
                .orElseThrow(() -> new OperatorException("no-node", "this member is an observer"))
                .jobs();
    }

    /** Returns the jobs that have left their allocation, and wait for a new one. */
    static JsonObject waits(ClusterOperator.MemberParts member, Visibility view) {
        return LocalReplies.ok(
                "waits",
                ApiJson.write(member.nodeParts()
                        .filter(node -> node.slurm().watch().isPresent())
                        .map(node -> node.jobs().slurm().stored().waits(view::seesProgramsOf))
                        .orElse(List.of())));
    }
}
