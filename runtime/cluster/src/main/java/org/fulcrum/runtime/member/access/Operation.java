package org.fulcrum.runtime.member.access;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.security.Action;

/**
 * The content of a request, in the terms of permissions and of the audit log.
 *
 * @param node the node that carries out the request
 * @param process the process that the request is about
 * @param detail target, reason or new values
 */
public record Operation(Action action, String node, Optional<ProcessKey> process, String detail) {
    private static final int MAX_ORDER_CHARS = 1_000;

    /** Returns an operation on a process. */
    public static Operation on(Action action, String home, int pid, String detail) {
        return new Operation(action, home, pid > 0 ? Optional.of(new ProcessKey(home, pid)) : Optional.empty(), detail);
    }

    /** Returns an operation on a node. */
    public static Operation on(Action action, String node, String detail) {
        return new Operation(action, node, Optional.empty(), detail);
    }

    static Operation of(String node, ControlMessage.Question question) {
        return switch (question) {
            case ControlMessage.ExplainQuestion q ->
                on(Action.EXPLAIN, node, q.pid(), q.destination().orElse(""));
            case ControlMessage.MoveQuestion q -> on(Action.MIGRATE, node, q.pid(), "to " + q.destination());
            case ControlMessage.CancelQuestion q -> on(Action.CANCEL, node, q.pid(), "");
            case ControlMessage.TermsQuestion q -> on(Action.CLASS, node, q.pid(), describe(q.change()));
            case ControlMessage.AvailabilityQuestion q -> on(Action.of(q.order()), node, q.reason());
            case ControlMessage.PlanQuestion q -> on(Action.DRAIN_PLAN, node, "");
            case ControlMessage.PolicyQuestion q ->
                on(
                        Action.POLICY,
                        node,
                        q.changes().entrySet().stream()
                                .map(c -> c.getKey() + "=" + c.getValue())
                                .collect(Collectors.joining(" ")));
            case ControlMessage.SiteQuestion q ->
                on(Action.SITE, node, q.order().name().toLowerCase(Locale.ROOT) + " " + q.site());
            case ControlMessage.ForbidQuestion q ->
                on(Action.KEY, node, (q.forbidden() ? "forbid " : "allow ") + q.name());
            case ControlMessage.ForbidPlanQuestion q -> on(Action.KEY_PLAN, node, q.name());
            case ControlMessage.ListsQuestion q -> on(Action.VIEW, node, "programs");
            case ControlMessage.AccessQuestion q -> on(Action.VIEW, node, "role");
            case ControlMessage.PartnersQuestion q -> on(Action.VIEW, node, "partners");
            case ControlMessage.KeysQuestion q -> on(Action.VIEW, node, "keys");
            case ControlMessage.CommandsQuestion q -> on(Action.VIEW, node, "command lines");
            case ControlMessage.ArchiveQuestion q -> on(Action.VIEW, node, "archive");
            case ControlMessage.DismissQuestion q -> on(Action.DISMISS, node, q.node());
            case ControlMessage.JobControlQuestion q -> ofJobs(node, q.request());
            case ControlMessage.JobQuestion q ->
                on(Action.RUN, node, "as user " + q.owner().uid());
            case ControlMessage.ReserveQuestion q ->
                on(Action.NODE_REQUEST, node, "host " + q.request().process());
            case ControlMessage.FilesQuestion q -> on(Action.NODE_REQUEST, node, "compare files");
            case ControlMessage.CheckupQuestion q -> on(Action.NODE_REQUEST, node, "doctor");
            case ControlMessage.MailQuestion q -> on(Action.NODE_REQUEST, node, "find a mailbox");
        };
    }

    private static Operation ofJobs(String node, JobRequest request) {
        return switch (request) {
            case JobRequest.Lead r ->
                ofJobs(node, JobRequest.forPart(r.order(), r.order().job()));
            case JobRequest.Free r -> on(Action.DRAIN, node, "free " + r.subject());
            case JobRequest.SlurmLimits r -> on(Action.NODE_REQUEST, node, "limits of job " + r.job());
            case JobRequest.ListJobs _, JobRequest.Identify _, JobRequest.Overview _, JobRequest.ListStored _ ->
                on(Action.VIEW, node, "jobs");
            case JobRequest.Readiness _ -> on(Action.DRAIN_PLAN, node, "survey");
            case JobRequest.SurveySlurm _ -> on(Action.VIEW, node, "Slurm");
            case JobRequest.Explain(JobRequest.Move move) -> on(Action.EXPLAIN, node, move.pid(), "job " + move.job());
            case JobRequest.Migrate r ->
                on(
                        Action.MIGRATE,
                        node,
                        r.move().pid(),
                        "job " + r.move().job() + " to " + r.move().to()
                                + flag(r.move().nohup(), "nohup")
                                + flag(r.move().resetsConnections(), "reset-connections"));
            case JobRequest.Kill r -> on(Action.KILL, node, r.pid(), "job " + r.job() + " with signal " + r.signal());
            case JobRequest.Resolve r ->
                on(Action.RESOLVE, node, (r.resumes() ? "resume" : "discard") + " job " + r.job());
            case JobRequest.Drain(JobRequest.DrainOptions options, String reason) ->
                on(
                        Action.DRAIN,
                        node,
                        ("--jobs" + flag(options.nohup(), "nohup")
                                        + flag(options.resetsConnections(), "reset-connections")
                                        + flag(options.hibernates(), "hibernate") + " " + reason)
                                .strip());
            case JobRequest.DrainPlan _, JobRequest.DrainState _, JobRequest.Unmanaged _ ->
                on(Action.DRAIN_PLAN, node, "--jobs");
            case JobRequest.Hibernate r ->
                on(
                        Action.HIBERNATE,
                        node,
                        r.pid(),
                        "job " + r.job() + flag(r.nohup(), "nohup") + flag(r.resetsConnections(), "reset-connections"));
            case JobRequest.Checkpoint r -> on(Action.HIBERNATE, node, r.pid(), "checkpoint of job " + r.job());
            case JobRequest.Resume r ->
                on(Action.RESUME, node, "job " + r.job() + " on " + r.to() + flag(r.acceptsChangedFiles(), "force"));
            case JobRequest.CancelResume r -> on(Action.CANCEL, node, "job " + r.job());
            case JobRequest.KillStored r ->
                on(Action.KILL, node, "stored job " + r.job() + " with signal " + r.signal());
            case JobRequest.CancelHandover r -> on(Action.CANCEL, node, r.pid(), "job " + r.job());
            case JobRequest.HandOver r -> on(Action.NODE_REQUEST, node, "hand job " + r.job() + " over to " + r.to());
            case JobRequest.StoreParts r ->
                on(Action.NODE_REQUEST, node, "store the parts of Slurm job " + r.slurmId());
            case JobRequest.Preempt r -> on(Action.NODE_REQUEST, node, "preempt Slurm job " + r.slurmId());
            case JobRequest.Reboot r ->
                switch (r.step()) {
                    case ORDER -> on(Action.REBOOT, node, PlainText.shortened(r.json(), MAX_ORDER_CHARS));
                    case CANCEL -> on(Action.REBOOT, node, "--cancel");
                    case RESTART -> on(Action.REBOOT, node, "run reboot.command");
                    case STATUS -> on(Action.VIEW, node, "reboot");
                    case RELEASE -> on(Action.REBOOT, node, "release the nodes that stored jobs keep");
                    case PREVIEW, COPY, PROBE, CHECK, RESERVE -> on(Action.NODE_REQUEST, node, "a step of a reboot");
                };
            case JobRequest.CheckStore r ->
                r.reseals()
                        ? on(Action.KEY, node, "seal the stored jobs again")
                        : on(Action.VIEW, node, "checkpoint directory");
        };
    }

    private static String flag(boolean isSet, String name) {
        return isSet ? " --" + name : "";
    }

    private static String describe(ProcessTerms.Change change) {
        return Stream.of(
                        change.kind().map(ProcessTerms.Kind::word),
                        change.automatic().map(on -> "auto=" + on),
                        change.otherSites().map(on -> "others=" + on))
                .flatMap(Optional::stream)
                .collect(Collectors.joining(" "));
    }
}
