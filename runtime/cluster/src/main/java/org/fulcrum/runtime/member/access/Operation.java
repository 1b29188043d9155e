package org.fulcrum.runtime.member.access;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.request.DrainOptions;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOptions;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.PartStep;
import org.fulcrum.runtime.api.request.PolicyRequest;
import org.fulcrum.runtime.api.request.ProcessRequest;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.fulcrum.runtime.cluster.message.ControlMessage;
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
            case ControlMessage.RequestQuestion q -> ofRequest(node, q.request());
            case ControlMessage.UnreadableQuestion q -> on(Action.VIEW, node, "an unknown request");
            case ControlMessage.ListsQuestion q -> on(Action.VIEW, node, "programs");
            case ControlMessage.CommandsQuestion q -> on(Action.VIEW, node, "command lines");
            case ControlMessage.ArchiveQuestion q -> on(Action.VIEW, node, "archive");
            case ControlMessage.JobQuestion q ->
                on(Action.RUN, node, "as user " + q.owner().uid());
            case ControlMessage.ReserveQuestion q ->
                on(Action.NODE_REQUEST, node, "host " + q.request().process());
            case ControlMessage.FilesQuestion q -> on(Action.NODE_REQUEST, node, "compare files");
            case ControlMessage.CheckupQuestion q -> on(Action.NODE_REQUEST, node, "doctor");
            case ControlMessage.MailQuestion q -> on(Action.NODE_REQUEST, node, "find a mailbox");
        };
    }

    private static Operation ofRequest(String node, NodeRequest<?> request) {
        return switch (request) {
            case ProcessRequest.ExplainProcess r ->
                on(Action.EXPLAIN, node, r.pid(), r.to().map(Destination::word).orElse(""));
            case ProcessRequest.MigrateProcess r -> on(Action.MIGRATE, node, r.pid(), "to " + r.to().word());
            case ProcessRequest.CancelMove r -> on(Action.CANCEL, node, r.pid(), "");
            case ProcessRequest.ChangeTerms r -> on(Action.CLASS, node, r.pid(), describe(r.change()));
            case NodeRequest.ChangeAvailability r -> on(Action.of(r.order()), node, r.reason());
            case NodeRequest.PlanDrain _ -> on(Action.DRAIN_PLAN, node, "");
            case NodeRequest.PlanForbid r -> on(Action.KEY_PLAN, node, r.name());
            case NodeRequest.ReportRanks _ -> on(Action.NODE_REQUEST, node, "samples of MPI ranks");
            case NodeRequest.ExplainMpiJobs _ -> on(Action.EXPLAIN, node, "MPI job");
            case NodeRequest.ExplainLoad _ -> on(Action.VIEW, node, "load");
            case NodeRequest.ReadBalancing _ -> on(Action.VIEW, node, "archive");
            case NodeRequest.ShowAccess _ -> on(Action.VIEW, node, "role");
            case NodeRequest.ListPartners _ -> on(Action.VIEW, node, "partners");
            case NodeRequest.ShowKeys _ -> on(Action.VIEW, node, "keys");
            case NodeRequest.DismissLoss r -> on(Action.DISMISS, node, r.node());
            case PolicyRequest.ChangePolicy r ->
                on(
                        Action.POLICY,
                        node,
                        r.changes().entrySet().stream()
                                .map(c -> c.getKey() + "=" + c.getValue())
                                .collect(Collectors.joining(" ")));
            case PolicyRequest.OrderSite r ->
                on(Action.SITE, node, r.order().name().toLowerCase(Locale.ROOT) + " " + r.site());
            case PolicyRequest.Forbid r -> on(Action.KEY, node, (r.forbidden() ? "forbid " : "allow ") + r.name());
            case JobOrder<?> r -> ofStep(node, r.forPart(r.job()));
            case PartStep<?> r -> ofStep(node, r);
            case JobRequest.Free r -> on(Action.DRAIN, node, "free " + r.subject());
            case JobRequest.SlurmLimits r -> on(Action.NODE_REQUEST, node, "limits of job " + r.job());
            case JobRequest.ListJobs _, JobRequest.Identify _, JobRequest.Overview _, JobRequest.ListStored _ ->
                on(Action.VIEW, node, "jobs");
            case JobRequest.Readiness _ -> on(Action.DRAIN_PLAN, node, "survey");
            case JobRequest.SurveySlurm _ -> on(Action.VIEW, node, "Slurm");
            case JobRequest.Resolve r ->
                on(Action.RESOLVE, node, (r.resumes() ? "resume" : "discard") + " job " + r.job());
            case JobRequest.Drain(DrainOptions options, String reason) ->
                on(
                        Action.DRAIN,
                        node,
                        ("--jobs" + flag(options.nohup(), "nohup")
                                        + flag(options.resetsConnections(), "reset-connections")
                                        + flag(options.hibernates(), "hibernate") + " " + reason)
                                .strip());
            case JobRequest.PlanJobDrain _, JobRequest.DrainState _, JobRequest.Unmanaged _ ->
                on(Action.DRAIN_PLAN, node, "--jobs");
            case JobRequest.HandOver r ->
                on(Action.NODE_REQUEST, node, "hand job " + r.job() + " over to " + r.to().word());
            case JobRequest.StoreParts r ->
                on(Action.NODE_REQUEST, node, "store the parts of Slurm job " + r.slurmId());
            case JobRequest.ShowScheduleSettings _ -> on(Action.VIEW, node, "settings");
            case JobRequest.ListRooms _ -> on(Action.VIEW, node, "plans for waiting jobs");
            case JobRequest.MakeRoom r -> on(Action.DEFRAGMENT, node, "Slurm job " + r.job());
            case JobRequest.MoveForRoom r ->
                on(Action.NODE_REQUEST, node, "move Slurm job " + r.slurmId() + " to " + r.to());
            case JobRequest.Preempt r -> on(Action.NODE_REQUEST, node, "preempt Slurm job " + r.slurmId());
            case JobRequest.CheckStore r ->
                r.reseals()
                        ? on(Action.KEY, node, "seal the stored jobs again")
                        : on(Action.VIEW, node, "checkpoint directory");
            case RebootRequest.StartReboot r ->
                on(Action.REBOOT, node, PlainText.shortened(ApiJson.writeText(r.order()), MAX_ORDER_CHARS));
            case RebootRequest.CancelReboot _ -> on(Action.REBOOT, node, "--cancel");
            case RebootRequest.RestartNode _ -> on(Action.REBOOT, node, "run reboot.command");
            case RebootRequest.ShowReboot _ -> on(Action.VIEW, node, "reboot");
            case RebootRequest.ReleaseRooms _ -> on(Action.REBOOT, node, "release the nodes that stored jobs keep");
            case RebootRequest.PreviewReboot _,
                    RebootRequest.CopyPlan _,
                    RebootRequest.ProbeNode _,
                    RebootRequest.CheckNode _,
                    RebootRequest.ReserveNode _ -> on(Action.NODE_REQUEST, node, "a step of a reboot");
        };
    }

    private static Operation ofStep(String node, PartStep<?> step) {
        String job = "job " + step.job();
        return switch (step.action()) {
            case JobAction.Explain _ -> on(Action.EXPLAIN, node, step.pid(), job);
            case JobAction.Migrate a ->
                on(Action.MIGRATE, node, step.pid(), job + " to " + a.to().word() + flags(a.options()));
            case JobAction.Hibernate a -> on(Action.HIBERNATE, node, step.pid(), job + flags(a.options()));
            case JobAction.Checkpoint _ -> on(Action.HIBERNATE, node, step.pid(), "checkpoint of " + job);
            case JobAction.Resume a -> on(Action.RESUME, node, job + " on " + a.to().word() + flags(a.options()));
            case JobAction.Resubmit a -> on(Action.RESUME, node, job + " for " + a.minutes() + " min");
            case JobAction.Update a ->
                on(
                        Action.CLASS,
                        node,
                        step.pid(),
                        job
                                + flag(a.totalMinutes() > 0, "total-time=" + a.totalMinutes())
                                + a.storesAtTimeout()
                                        .map(stores -> flag(true, "timeout=" + (stores ? "store" : "kill")))
                                        .orElse(""));
            case JobAction.Signal a ->
                on(
                        Action.KILL,
                        node,
                        step.pid(),
                        (step.isStored() ? "stored " : "") + job + " with signal " + a.signal());
            case JobAction.Cancel _ -> on(Action.CANCEL, node, step.pid(), job);
        };
    }

    private static String flags(JobOptions options) {
        return flag(options.nohup(), "nohup")
                + flag(options.resetsConnections(), "reset-connections")
                + flag(options.acceptsChangedFiles(), "force");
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
