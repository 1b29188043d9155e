package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.request.DrainOptions;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOptions;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.JsonText;
import org.fulcrum.runtime.api.request.PartStep;
import org.fulcrum.runtime.api.request.RebootRequest;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.fulcrum.runtime.wire.FlatJobOrder;
import org.jspecify.annotations.Nullable;

/** The part of {@link Release04Layouts} for a {@link JobRequest}. In release 0.4, all kinds share the same fields. */
record JobRequestFields(Kind kind, String job, int pid, String text, int number, boolean first, boolean second) {
    private static final String ONLY_CLOSES = "close";
    private static final String WITH_RESETS = "reset";
    private static final List<Kind> KINDS = List.of(Kind.values());
    private static final List<MoveCause> CAUSES = List.of(MoveCause.values());
    private static final List<Step> STEPS = List.of(Step.values());

    /** Any text that is not empty keeps a node from passing a request on to the leader of a reboot. */
    private static final String FROM_NODE = "node";

    /** The order is part of the wire format. */
    private enum Step {
        ORDER,
        PREVIEW,
        STATUS,
        CANCEL,
        COPY,
        PROBE,
        RESTART,
        CHECK,
        RESERVE,
        RELEASE
    }

    /** The order is part of the wire format. */
    enum Kind {
        LIST,
        IDENTIFY,
        EXPLAIN,
        MIGRATE,
        KILL,
        RESUME_COPY,
        DISCARD_COPY,
        DRAIN,
        DRAIN_PLAN,
        DRAIN_STATE,
        UNMANAGED,
        OVERVIEW,
        FREE,
        SLURM_LIMITS,
        HIBERNATE,
        LIST_STORED,
        RESUME,
        CANCEL_RESUME,
        KILL_STORED,
        CHECK_STORE,
        CANCEL_HANDOVER,
        PREEMPT,
        REBOOT,
        SURVEY_SLURM,
        HAND_OVER,
        STORE_PARTS,
        CHECKPOINT,
        LEAD,
        READINESS,
        EXPLAIN_WITH_RESETS,
        MIGRATE_WITH_RESETS
    }

    private JobRequestFields(Kind kind, String job, String text) {
        this(kind, job, 0, text, 0, false, false);
    }

    private JobRequestFields(Kind kind, PartStep<?> part, String to, int number, boolean first, boolean second) {
        this(kind, part.job(), part.pid(), to, number, first, second);
    }

    private JobRequestFields(Step step, String text) {
        this(Kind.REBOOT, "", 0, text, STEPS.indexOf(step), false, false);
    }

    private JobRequestFields(Kind kind, DrainOptions drain, String text) {
        this(
                kind,
                drain.onlyCloses() ? ONLY_CLOSES : drain.resetsConnections() ? WITH_RESETS : "",
                drain.keepSeconds(),
                text,
                drain.deadlineSeconds(),
                drain.nohup(),
                drain.hibernates());
    }

    /** Returns the fields of a request; empty if release 0.4 lacks its kind. */
    static Optional<JobRequestFields> of(JobRequest<?> request) {
        return Optional.ofNullable(
                switch (request) {
                    case JobOrder<?> r ->
                        FlatJobOrder.of(r)
                                .map(flat -> new JobRequestFields(Kind.LEAD, "", flat.encode()))
                                .orElse(null);
                    case PartStep<?> r -> ofStep(r);
                    case JobRequest.ListJobs r -> new JobRequestFields(Kind.LIST, r.job(), "");
                    case JobRequest.Identify r -> new JobRequestFields(Kind.IDENTIFY, "", r.pid(), "", 0, false, false);
                    case JobRequest.Resolve r ->
                        new JobRequestFields(r.resumes() ? Kind.RESUME_COPY : Kind.DISCARD_COPY, r.job(), "");
                    case JobRequest.Drain r -> new JobRequestFields(Kind.DRAIN, r.options(), r.reason());
                    case JobRequest.PlanJobDrain r ->
                        new JobRequestFields(Kind.DRAIN_PLAN, r.options(), String.join(",", r.rebootOrder()));
                    case JobRequest.DrainState _ -> new JobRequestFields(Kind.DRAIN_STATE, "", "");
                    case JobRequest.Unmanaged _ -> new JobRequestFields(Kind.UNMANAGED, "", "");
                    case JobRequest.Readiness r ->
                        new JobRequestFields(Kind.READINESS, "", String.join("\n", r.sharedDirectories()));
                    case JobRequest.Overview _ -> new JobRequestFields(Kind.OVERVIEW, "", "");
                    case JobRequest.Free r -> new JobRequestFields(Kind.FREE, "", r.subject());
                    case JobRequest.SlurmLimits r ->
                        new JobRequestFields(
                                Kind.SLURM_LIMITS, r.job(), r.limits().text());
                    case JobRequest.ListStored r -> new JobRequestFields(Kind.LIST_STORED, r.job(), "");
                    case JobRequest.CheckStore r ->
                        new JobRequestFields(Kind.CHECK_STORE, "", 0, "", 0, r.reseals(), false);
                    case JobRequest.SurveySlurm r -> new JobRequestFields(Kind.SURVEY_SLURM, "", r.node());
                    case JobRequest.HandOver r ->
                        new JobRequestFields(
                                Kind.HAND_OVER,
                                r.job(),
                                r.keepSeconds(),
                                r.placeholder() + " " + r.to().word(),
                                CAUSES.indexOf(r.cause()),
                                r.resetsConnections(),
                                false);
                    case JobRequest.StoreParts r ->
                        new JobRequestFields(
                                Kind.STORE_PARTS,
                                r.slurmId(),
                                0,
                                "",
                                CAUSES.indexOf(r.cause()),
                                r.resetsConnections(),
                                false);
                    case JobRequest.Preempt r -> new JobRequestFields(Kind.PREEMPT, r.slurmId(), "");
                    case RebootRequest.StartReboot r -> new JobRequestFields(Step.ORDER, ApiJson.writeText(r.order()));
                    case RebootRequest.PreviewReboot r ->
                        new JobRequestFields(Step.PREVIEW, ApiJson.writeText(r.order()));
                    case RebootRequest.ShowReboot r ->
                        new JobRequestFields(Step.STATUS, r.asksLeader() ? "" : FROM_NODE);
                    case RebootRequest.CancelReboot r ->
                        new JobRequestFields(Step.CANCEL, r.asksLeader() ? "" : FROM_NODE);
                    case RebootRequest.CopyPlan r -> new JobRequestFields(Step.COPY, r.packedPlan());
                    case RebootRequest.ProbeNode r ->
                        new JobRequestFields(Step.PROBE, r.question().name());
                    case RebootRequest.RestartNode r -> new JobRequestFields(Step.RESTART, r.boot());
                    case RebootRequest.CheckNode _ -> new JobRequestFields(Step.CHECK, "");
                    case RebootRequest.ReserveNode _ -> new JobRequestFields(Step.RESERVE, "");
                    case RebootRequest.ReleaseRooms r -> new JobRequestFields(Step.RELEASE, r.node());
                    default -> null;
                });
    }

    private static @Nullable JobRequestFields ofStep(PartStep<?> part) {
        return switch (part.action()) {
            case JobAction.Explain(Optional<Destination> to, JobOptions o) ->
                new JobRequestFields(
                        o.resetsConnections() ? Kind.EXPLAIN_WITH_RESETS : Kind.EXPLAIN,
                        part,
                        to.map(Destination::word).orElse(""),
                        0,
                        o.nohup(),
                        o.allowsCpuMismatch());
            case JobAction.Migrate(Destination to, JobOptions o) ->
                new JobRequestFields(
                        o.resetsConnections() ? Kind.MIGRATE_WITH_RESETS : Kind.MIGRATE,
                        part,
                        to.word(),
                        o.pauseMillis(),
                        o.nohup(),
                        o.allowsCpuMismatch());
            case JobAction.Hibernate(JobOptions o) ->
                new JobRequestFields(Kind.HIBERNATE, part, "", 0, o.nohup(), o.resetsConnections());
            case JobAction.Checkpoint _ -> new JobRequestFields(Kind.CHECKPOINT, part, "", 0, false, false);
            case JobAction.Resume(Destination to, JobOptions o) ->
                new JobRequestFields(Kind.RESUME, part, to.word(), 0, o.acceptsChangedFiles(), o.allowsCpuMismatch());
            case JobAction.Signal(int signal) ->
                new JobRequestFields(part.isStored() ? Kind.KILL_STORED : Kind.KILL, part, "", signal, false, false);
            case JobAction.Cancel _ ->
                new JobRequestFields(
                        part.isStored() ? Kind.CANCEL_RESUME : Kind.CANCEL_HANDOVER, part, "", 0, false, false);
            default -> null;
        };
    }

    JobRequest<?> request() {
        boolean resets = kind == Kind.EXPLAIN_WITH_RESETS || kind == Kind.MIGRATE_WITH_RESETS;
        JobOptions move = new JobOptions(first, second, resets, false, number);
        DrainOptions drain =
                new DrainOptions(number, first, second, job.equals(ONLY_CLOSES), pid, job.equals(WITH_RESETS));
        return switch (kind) {
            case LEAD -> order();
            case EXPLAIN, EXPLAIN_WITH_RESETS ->
                step(new JobAction.Explain(
                        Optional.of(text).filter(to -> !to.isEmpty()).map(Destination::parse), move));
            case MIGRATE, MIGRATE_WITH_RESETS -> step(new JobAction.Migrate(Destination.parse(text), move));
            case HIBERNATE -> step(new JobAction.Hibernate(new JobOptions(first, false, second, false, 0)));
            case CHECKPOINT -> step(new JobAction.Checkpoint());
            case RESUME ->
                step(new JobAction.Resume(Destination.parse(text), new JobOptions(false, second, false, first, 0)));
            case KILL, KILL_STORED -> step(new JobAction.Signal(number));
            case CANCEL_HANDOVER, CANCEL_RESUME -> step(new JobAction.Cancel());
            case LIST -> new JobRequest.ListJobs(job);
            case IDENTIFY -> new JobRequest.Identify(pid);
            case RESUME_COPY, DISCARD_COPY -> new JobRequest.Resolve(job, kind == Kind.RESUME_COPY);
            case DRAIN -> new JobRequest.Drain(drain, text);
            case DRAIN_PLAN ->
                new JobRequest.PlanJobDrain(drain, text.isEmpty() ? List.of() : List.of(text.split(",", -1)));
            case DRAIN_STATE -> new JobRequest.DrainState();
            case UNMANAGED -> new JobRequest.Unmanaged();
            case READINESS -> new JobRequest.Readiness(text.lines().toList());
            case OVERVIEW -> new JobRequest.Overview();
            case FREE -> new JobRequest.Free(text);
            case SLURM_LIMITS -> new JobRequest.SlurmLimits(job, new JsonText(text));
            case LIST_STORED -> new JobRequest.ListStored(job);
            case CHECK_STORE -> new JobRequest.CheckStore(first);
            case SURVEY_SLURM -> new JobRequest.SurveySlurm(text);
            case HAND_OVER ->
                new JobRequest.HandOver(
                        job,
                        Destination.parse(text.substring(text.indexOf(' ') + 1)),
                        text.split(" ", 2)[0],
                        numbered(CAUSES),
                        pid,
                        first);
            case STORE_PARTS -> new JobRequest.StoreParts(job, numbered(CAUSES), first);
            case PREEMPT -> new JobRequest.Preempt(job);
            case REBOOT -> reboot();
        };
    }

    private PartStep<?> step(JobAction<?> action) {
        return new PartStep<>(job, pid, action);
    }

    private RebootRequest<?> reboot() {
        return switch (numbered(STEPS)) {
            case ORDER -> new RebootRequest.StartReboot(rebootOrder());
            case PREVIEW -> new RebootRequest.PreviewReboot(rebootOrder());
            case STATUS -> new RebootRequest.ShowReboot(text.isEmpty());
            case CANCEL -> new RebootRequest.CancelReboot(text.isEmpty());
            case COPY -> new RebootRequest.CopyPlan(text);
            case PROBE ->
                new RebootRequest.ProbeNode(Stream.of(RebootRequest.Question.values())
                        .filter(question -> question.name().equals(text))
                        .findFirst()
                        .orElse(RebootRequest.Question.NONE));
            case RESTART -> new RebootRequest.RestartNode(text);
            case CHECK -> new RebootRequest.CheckNode();
            case RESERVE -> new RebootRequest.ReserveNode();
            case RELEASE -> new RebootRequest.ReleaseRooms(text);
        };
    }

    private RebootOrder rebootOrder() {
        return Objects.requireNonNull(ApiJson.readText(text, RebootOrder.class), "the order is empty");
    }

    private JobOrder<?> order() {
        try {
            return FlatJobOrder.decode(text);
        } catch (OperatorException e) {
            throw new KryoException(e.getMessage(), e);
        }
    }

    private <T> T numbered(List<T> constants) {
        if (number < 0 || number >= constants.size()) {
            throw new KryoException("the request " + kind + " has no variant " + number);
        }
        return constants.get(number);
    }

    void write(Output out) {
        WireFields.constant(out, KINDS, kind);
        WireFields.text(out, job);
        out.writeInt(pid);
        WireFields.text(out, text);
        out.writeInt(number);
        out.writeBoolean(first);
        out.writeBoolean(second);
    }

    static JobRequestFields read(Input in) {
        return new JobRequestFields(
                WireFields.constant(in, KINDS),
                WireFields.text(in),
                in.readInt(),
                WireFields.text(in),
                in.readInt(),
                in.readBoolean(),
                in.readBoolean());
    }
}
