package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.request.ProcessRequest;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.jobmanager.JobStarts;
import org.fulcrum.runtime.linux.net.PeerCredentials;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.member.access.NodeAccess;
import org.fulcrum.runtime.member.access.Operation;
import org.fulcrum.runtime.member.config.LiveConfig;
import org.fulcrum.runtime.member.config.SeedCheck;
import org.fulcrum.runtime.member.membership.CpuBaseline;
import org.fulcrum.runtime.member.socket.VerbHandler;
import org.fulcrum.runtime.member.socket.VerbHandler.Progress;
import org.fulcrum.runtime.move.process.ManagedMarker;
import org.fulcrum.runtime.node.operator.ClusterOperator;
import org.fulcrum.runtime.remotestart.JobTicket;
import org.fulcrum.runtime.remotestart.StartedJobs;
import org.fulcrum.runtime.security.Action;
import org.fulcrum.runtime.security.Caller;

/**
 * Handles the requests at the local socket. This class handles {@code register}, {@code started}, {@code adopt},
 * {@code snapshot}, {@code lanes}, {@code explain}, {@code migrate} and {@code terms}. {@link NodeVerbs} handles
 * requests about nodes, {@link JobVerbs} those about jobs, and {@link SelfService} handles requests of a process about
 * itself. The rights of a caller depend only on the uid that the kernel reports, never on the request.
 */
public final class LocalVerbs implements VerbHandler {

    private final ClusterOperator.MemberParts member;
    private final SelfService selfService;
    private final NodeAccess access;
    private final SecurityVerbs securityVerbs;
    private final ReloadRequest reload;
    private final LiveConfig config;
    private final StartedJobs startedJobs = new StartedJobs();

    public LocalVerbs(ClusterOperator.MemberParts member, NodeAccess access, LiveConfig config) {
        this.member = member;
        this.selfService = new SelfService(member, access);
        this.access = access;
        this.securityVerbs = new SecurityVerbs(member, access.log());
        this.config = config;
        this.reload = new ReloadRequest(config, access);
    }

    @Override
    public JsonObject handle(JsonObject request, PeerCredentials caller, Progress progress)
            throws OperatorException, IOException {
        Caller user = access.people().localUser(caller.uid());
        ClusterOperator operator = new ClusterOperator(access.viewOf(user), member);
        RequestFields fields = new RequestFields(request);
        String verb = fields.text("verb");
        return switch (verb) {
            case "register" -> register(operator, fields, caller);
            case "adopt" ->
                adoptAndAudit(
                        operator,
                        fields.number("pid"),
                        optionalBoolean(fields, "job").orElse(false));
            case "started" -> started(fields, caller);
            case "snapshot" -> snapshot(operator);
            case "lanes" -> lanes(user);
            case "explain" -> explain(operator, fields);
            case "mpi-explain" -> MpiVerbs.explain(member, operator, fields);
            case "migrate" -> migrate(operator, fields, progress);

            case "terms" -> terms(operator, fields);
            case "node-names" -> NodeVerbs.addresses(member);
            case "standing" -> NodeVerbs.standing(operator, fields);
            case "drain-plan" -> NodeVerbs.plan(operator, fields);
            case "best-nodes" -> NodeVerbs.bestNodes(member, fields, caller.pid());
            case "slurm-prolog" -> SlurmVerbs.prolog(member, user);
            case "slurm-start" -> SlurmVerbs.start(member, caller);
            case "slurm-killed" -> SlurmVerbs.killed(member, caller);
            case "slurm-signal" -> SlurmVerbs.signal(member, caller);
            case "slurm-task-signal" -> SlurmVerbs.taskSignal(member, caller);
            case "slurm-end" -> SlurmVerbs.end(member, caller);
            case "slurm-warned" -> SlurmVerbs.warned(member, caller);
            case "slurm-commands" -> SlurmVerbs.commands();
            case "slurm-total-time" -> SlurmVerbs.totalTime(member, caller);
            case "slurm-status-file" -> SlurmVerbs.statusFile(member, caller);
            case "slurm-network" -> SlurmVerbs.network(member, caller);
            case "slurm-waits" -> SlurmVerbs.waits(member, access.viewOf(user));
            case "reboot" -> NodeVerbs.reboot(member, fields, user);
            case "site" -> NodeVerbs.site(operator, fields);
            case "policy" -> NodeVerbs.policy(operator, fields);
            case "reload" -> reload.answer(user);
            case "keys" -> securityVerbs.keys(user);
            case "forbid" -> securityVerbs.forbid(operator, fields);
            case "forbid-plan" -> securityVerbs.planForbid(operator, fields);
            case "events" -> securityVerbs.events(user, fields);
            case "console" -> ConsoleCalls.answer(operator, fields, member.self());
            case "move", "join", "invite", "where" -> selfService.answer(verb, fields, caller, operator, progress);
            default -> jobVerbs(operator, fields, caller, progress).answer(verb);
        };
    }

    private JobVerbs jobVerbs(
            ClusterOperator operator, RequestFields fields, PeerCredentials caller, Progress progress) {
        return new JobVerbs(
                member,
                access.viewOf(operator.caller()),
                fields,
                caller.pid(),
                this::launchedProcess,
                new MoveReply(operator, fields, progress));
    }

    /**
     * Registers the launcher of a program as a managed process. A launcher may register only its own pid. Otherwise,
     * callers could register processes that they may not even see.
     */
    private JsonObject register(ClusterOperator operator, RequestFields fields, PeerCredentials caller)
            throws OperatorException {
        int pid = fields.number("pid");
        if (pid != caller.pid()
                && member.nodeParts()
                        .filter(local -> local.jobs().starts().hasInnerPid(caller.pid(), pid))
                        .isEmpty()) {
            throw access.auditFailure(
                    operator.caller(),
                    Operation.on(Action.RUN, member.self(), pid, ""),
                    new OperatorException(
                            "not-yours",
                            "cannot register pid " + pid + ": the caller is pid " + caller.pid()
                                    + "; use adopt instead"));
        }
        return switch (HomeChoice.of(member, fields, caller, operator.caller())) {
            case HomeChoice.OtherNode(String node, JobTicket ticket) ->
                LocalReplies.ok(
                        "ticket",
                        new JsonPrimitive(node + " " + ticket.host() + " " + ticket.port() + " " + ticket.token()));
            case HomeChoice.ThisNode here -> registerHere(operator, fields, caller.pid(), here);
        };
    }

    private JsonObject registerHere(ClusterOperator operator, RequestFields fields, int pid, HomeChoice.ThisNode here)
            throws OperatorException {
        ProcessTerms.Change terms = new ProcessTerms.Change(
                Optional.empty(), optionalBoolean(fields, "auto"), optionalBoolean(fields, "others"));
        Optional<Protection> protection = ProtectionRequest.of(fields);
        JsonObject answer = adopt(operator, pid, terms);
        JsonArray environment = new JsonArray();
        if (here.isBest() && member.nodeParts().isPresent()) {
            member.nodeParts()
                    .get()
                    .jobs()
                    .starts()
                    .launchedAsPart(
                            pid,
                            new ProcessTerms(
                                    ProcessTerms.Kind.NORMAL,
                                    terms.automatic().orElse(true),
                                    terms.otherSites().orElse(false)))
                    .ifPresent(first -> {
                        answer.addProperty("firstPart", true);
                        first.variables().forEach(environment::add);
                        first.warnings().stream()
                                .findFirst()
                                .ifPresent(warning -> answer.addProperty("notice", warning));
                    });
        }
        ManagedMarker.variables(member.self(), terms).forEach(environment::add);
        cpuVariables(pid, fields).forEach(environment::add);
        if (member.nodeParts().isPresent()) {
            environment.add(
                    "FULCRUM_MAILBOXES=" + member.nodeParts().get().engine().mailboxDirectory(pid));
        }
        member.nodeParts()
                .flatMap(local -> local.jobs()
                        .starts()
                        .launched(pid, fields.optionalText("name").orElse("")))
                .ifPresent(environment::add);
        if (here.isBest() && !answer.has("firstPart")) {
            environment.add(JobStarts.BEST_HOME + "=1");
        }
        answer.add("environment", environment);
        boolean best = fields.flag("best");
        if (protection.isPresent()) {
            member.nodeParts().orElseThrow().jobs().protectionStarts().protect(pid, protection.get());
            answer.addProperty("protects", true);
        } else if (!here.isBest()) {
            member.nodeParts()
                    .filter(local -> !local.jobs().areLeaving())
                    .ifPresent(local -> local.placement().launched(new ProcessKey(member.self(), pid), best));
        }
        here.obstacle().ifPresent(reason -> answer.addProperty("notice", "the job starts on this node: " + reason));
        return answer;
    }

    /** Stores that the caller stands in for a job on another node. */
    private JsonObject started(RequestFields fields, PeerCredentials caller) throws OperatorException {
        ProcessKey job = fields.process("process", member.self());
        startedJobs.add(caller.pid(), caller.uid(), job);
        member.nodeParts().ifPresent(local -> local.jobConnections().addLauncher(caller.pid(), job));
        return LocalReplies.ok("pid", new JsonPrimitive(caller.pid()));
    }

    private JsonObject snapshot(ClusterOperator operator) {
        JsonObject snapshot = SnapshotJson.snapshot(operator.snapshot());
        JsonArray jobs = new JsonArray();
        startedJobs.all().stream()
                .filter(job -> isVisible(job, operator.caller()))
                .forEach(job -> jobs.add(job.toString()));
        JsonObject answer = LocalReplies.ok("snapshot", snapshot);
        answer.add("startedHere", jobs);
        LocalReplies.addCaller(answer, operator.caller());
        SeedCheck.warning(config.current(), member.clusterState().rows())
                .ifPresent(line -> LocalReplies.addWarning(answer, line));
        answer.addProperty("runtimePid", ProcessHandle.current().pid());
        return answer;
    }

    /**
     * Returns the process that a request names. The pid of a launcher stands for its job, if both have the same owner.
     */
    private ProcessKey process(RequestFields fields) throws OperatorException {
        return launchedProcess(fields.process("process", member.self()));
    }

    private ProcessKey launchedProcess(ProcessKey named) {
        return named.home().equals(member.self())
                ? startedJobs.jobOf(named.pid(), this::belongsTo).orElse(named)
                : named;
    }

    private boolean isVisible(ProcessKey process, Caller user) {
        return access.people().isViewer(user.uid()) || belongsTo(process, user.uid());
    }

    private boolean belongsTo(ProcessKey job, int uid) {
        return member.clusterState()
                .homeReport(job.home(), job.pid())
                .filter(report -> report.uid() == uid)
                .isPresent();
    }

    /**
     * Returns how messages to and from local processes travel now: by memory, by a direct connection, or by the
     * runtimes.
     */
    private JsonObject lanes(Caller user) {
        JsonArray lanes = new JsonArray();
        member.nodeParts()
                .ifPresent(local -> local.engine().mailLanes().stream()
                        .filter(lane -> isVisible(
                                new ProcessKey(lane.from().home(), lane.from().pid()), user))
                        .forEach(lane -> lanes.add(SnapshotJson.lane(lane))));
        return LocalReplies.ok("lanes", lanes);
    }

    /**
     * Returns the variables that the launcher adds to its environment. By default, these variables limit the program to
     * processor features that all nodes have.
     */
    private List<String> cpuVariables(int pid, RequestFields fields) throws OperatorException {
        Optional<String> cpu = fields.optionalText("cpu");
        int numPy = fields.optionalText("numpy")
                .filter(text -> text.matches("[0-9]{1,4}"))
                .map(Integer::parseInt)
                .orElse(0);
        if (cpu.isPresent() && !List.of("portable", "native").contains(cpu.get())) {
            throw new OperatorException("bad-request", "\"cpu\" must be portable or native");
        }
        List<MemberTable.Row<NodeReport>> rows = member.clusterState().rows();
        CpuFeatures nodeFeatures = rows.stream()
                .filter(row -> row.name().equals(member.self()))
                .map(row -> row.report().cpu())
                .findFirst()
                .orElse(CpuFeatures.NONE);
        // Features of other nodes count too, because the program may load a library while it is there.
        CpuBaseline baseline = CpuBaseline.of(rows);
        CpuFeatures withheld = baseline.union().without(baseline.common());
        return cpu.equals(Optional.of("native"))
                ? List.of()
                : PortableEnvironment.variables(ProcFs.environment(pid), nodeFeatures, withheld, numPy);
    }

    private static Optional<Boolean> optionalBoolean(RequestFields fields, String name) throws OperatorException {
        Optional<String> value = fields.optionalText(name);
        if (value.isPresent() && !List.of("true", "false").contains(value.get())) {
            throw new OperatorException("bad-request", "\"" + name + "\" must be true or false");
        }
        return value.map("true"::equals);
    }

    static ProcessTerms.Change termsChange(RequestFields fields) throws OperatorException {
        Optional<String> className = fields.optionalText("class");
        Optional<ProcessTerms.Kind> kind = className.flatMap(ProcessTerms.Kind::parse);
        if (className.isPresent() && kind.isEmpty()) {
            throw new OperatorException(
                    "bad-request", "unknown class '" + className.get() + "'; use urgent, normal or overdue");
        }
        return new ProcessTerms.Change(kind, optionalBoolean(fields, "auto"), optionalBoolean(fields, "others"));
    }

    /** Changes the class of a process, and what nodes may do with the process automatically. */
    private JsonObject terms(ClusterOperator operator, RequestFields fields) throws OperatorException {
        ProcessTerms.Change change = termsChange(fields);
        if (change.equals(ProcessTerms.Change.NONE)) {
            throw new OperatorException(
                    "bad-request", "nothing to change; give a class, --auto on|off or --other-clusters on|off");
        }
        return LocalReplies.ok(
                "terms", SnapshotJson.terms(LocalReplies.await(operator.changeTerms(process(fields), change))));
    }

    private JsonObject adoptAndAudit(ClusterOperator operator, int pid, boolean needsJob) throws OperatorException {
        Operation operation = Operation.on(Action.ADOPT, member.self(), pid, "");
        try {
            JsonObject answer = adopt(operator, pid, ProcessTerms.Change.NONE);
            addJob(answer, pid, needsJob);
            access.auditSuccess(operator.caller(), operation);
            return answer;
        } catch (OperatorException refused) {
            throw access.auditFailure(operator.caller(), operation, refused);
        }
    }

    /** Adds the job of an adopted process to an answer. A process can be managed even if it cannot become a job. */
    private void addJob(JsonObject answer, int pid, boolean needsJob) throws OperatorException {
        try {
            answer.addProperty(
                    "job", member.nodeParts().orElseThrow().jobs().starts().adopted(pid));
        } catch (OperatorException impossible) {
            if (needsJob) {
                throw impossible;
            }
        }
    }

    private static JsonObject adopt(ClusterOperator operator, int pid, ProcessTerms.Change terms)
            throws OperatorException {
        ProcessKey key = LocalReplies.await(operator.adopt(pid, terms));
        JsonObject json = new JsonObject();
        json.addProperty("ok", true);
        json.addProperty("pid", key.pid());
        json.addProperty("home", key.home());
        return json;
    }

    private JsonObject explain(ClusterOperator operator, RequestFields fields) throws OperatorException {
        Optional<Destination> to = fields.optionalText("to").map(Destination::parse);
        ProcessKey process = process(fields);
        return LocalReplies.ok(
                "verdict",
                SnapshotJson.verdict(LocalReplies.await(
                        operator.sendTo(process.home(), new ProcessRequest.ExplainProcess(process.pid(), to)))));
    }

    static MoveOrder moveOrder(RequestFields fields) throws OperatorException {
        boolean mismatch = fields.flag("allowCpuMismatch");
        return (mismatch ? MoveOrder.PLAIN.withCpuMismatchAllowed() : MoveOrder.PLAIN)
                .withTiming(MoveTiming.ofPause(MoveReply.pauseMillis(fields)));
    }

    private JsonObject migrate(ClusterOperator operator, RequestFields fields, Progress progress)
            throws OperatorException, IOException {
        ProcessKey process = process(fields);

        return new MoveReply(operator, fields, progress)
                .await(process, operator.move(process, Destination.parse(fields.text("to")), moveOrder(fields)));
    }
}
