package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import org.fulcrum.runtime.api.JobOrder;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.wire.JobOrderCodec;

/** A {@link JobRequest} on the wire. All kinds have the same fields there, because release 0.2 reads them so. */
record JobRequestFields(Kind kind, String job, int pid, String text, int number, boolean first, boolean second) {
    private static final String ONLY_CLOSES = "close";
    private static final String WITH_RESETS = "reset";
    private static final List<Kind> KINDS = List.of(Kind.values());
    private static final List<MoveCause> CAUSES = List.of(MoveCause.values());
    private static final List<JobRequest.Reboot.Step> STEPS = List.of(JobRequest.Reboot.Step.values());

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

    private JobRequestFields(Kind kind, JobRequest.Move move, int number) {
        this(kind, move.job(), move.pid(), move.to(), number, move.nohup(), move.allowsCpuMismatch());
    }

    private JobRequestFields(Kind kind, JobRequest.DrainOptions drain, String text) {
        this(
                kind,
                drain.onlyCloses() ? ONLY_CLOSES : drain.resetsConnections() ? WITH_RESETS : "",
                drain.keepSeconds(),
                text,
                drain.deadlineSeconds(),
                drain.nohup(),
                drain.hibernates());
    }

    static JobRequestFields of(JobRequest request) {
        return switch (request) {
            case JobRequest.Lead r -> new JobRequestFields(Kind.LEAD, "", JobOrderCodec.encode(r.order()));
            case JobRequest.ListJobs r -> new JobRequestFields(Kind.LIST, r.job(), "");
            case JobRequest.Identify r -> new JobRequestFields(Kind.IDENTIFY, "", r.pid(), "", 0, false, false);
            case JobRequest.Explain r ->
                new JobRequestFields(
                        r.move().resetsConnections() ? Kind.EXPLAIN_WITH_RESETS : Kind.EXPLAIN, r.move(), 0);
            case JobRequest.Migrate r ->
                new JobRequestFields(
                        r.move().resetsConnections() ? Kind.MIGRATE_WITH_RESETS : Kind.MIGRATE,
                        r.move(),
                        r.pauseMillis());
            case JobRequest.Kill r -> new JobRequestFields(Kind.KILL, r.job(), r.pid(), "", r.signal(), false, false);
            case JobRequest.Resolve r ->
                new JobRequestFields(r.resumes() ? Kind.RESUME_COPY : Kind.DISCARD_COPY, r.job(), "");
            case JobRequest.Drain r -> new JobRequestFields(Kind.DRAIN, r.options(), r.reason());
            case JobRequest.DrainPlan r ->
                new JobRequestFields(Kind.DRAIN_PLAN, r.options(), String.join(",", r.rebootOrder()));
            case JobRequest.DrainState _ -> new JobRequestFields(Kind.DRAIN_STATE, "", "");
            case JobRequest.Unmanaged _ -> new JobRequestFields(Kind.UNMANAGED, "", "");
            case JobRequest.Readiness r ->
                new JobRequestFields(Kind.READINESS, "", String.join("\n", r.sharedDirectories()));
            case JobRequest.Overview _ -> new JobRequestFields(Kind.OVERVIEW, "", "");
            case JobRequest.Free r -> new JobRequestFields(Kind.FREE, "", r.subject());
            case JobRequest.SlurmLimits r -> new JobRequestFields(Kind.SLURM_LIMITS, r.job(), r.json());
            case JobRequest.Hibernate r ->
                new JobRequestFields(Kind.HIBERNATE, r.job(), r.pid(), "", 0, r.nohup(), r.resetsConnections());
            case JobRequest.Checkpoint r ->
                new JobRequestFields(Kind.CHECKPOINT, r.job(), r.pid(), "", 0, false, false);
            case JobRequest.ListStored r -> new JobRequestFields(Kind.LIST_STORED, r.job(), "");
            case JobRequest.Resume r ->
                new JobRequestFields(
                        Kind.RESUME, r.job(), 0, r.to(), 0, r.acceptsChangedFiles(), r.allowsCpuMismatch());
            case JobRequest.CancelResume r -> new JobRequestFields(Kind.CANCEL_RESUME, r.job(), "");
            case JobRequest.KillStored r ->
                new JobRequestFields(Kind.KILL_STORED, r.job(), 0, "", r.signal(), false, false);
            case JobRequest.CheckStore r -> new JobRequestFields(Kind.CHECK_STORE, "", 0, "", 0, r.reseals(), false);
            case JobRequest.CancelHandover r ->
                new JobRequestFields(Kind.CANCEL_HANDOVER, r.job(), r.pid(), "", 0, false, false);
            case JobRequest.SurveySlurm r -> new JobRequestFields(Kind.SURVEY_SLURM, "", r.node());
            case JobRequest.HandOver r ->
                new JobRequestFields(
                        Kind.HAND_OVER,
                        r.job(),
                        r.keepSeconds(),
                        r.placeholder() + " " + r.to(),
                        CAUSES.indexOf(r.cause()),
                        r.resetsConnections(),
                        false);
            case JobRequest.StoreParts r ->
                new JobRequestFields(
                        Kind.STORE_PARTS, r.slurmId(), 0, "", CAUSES.indexOf(r.cause()), r.resetsConnections(), false);
            case JobRequest.Preempt r -> new JobRequestFields(Kind.PREEMPT, r.slurmId(), "");
            case JobRequest.Reboot r ->
                new JobRequestFields(Kind.REBOOT, "", 0, r.json(), STEPS.indexOf(r.step()), false, false);
        };
    }

    JobRequest request() {
        JobRequest.Move move = new JobRequest.Move(
                job, pid, text, first, second, kind == Kind.EXPLAIN_WITH_RESETS || kind == Kind.MIGRATE_WITH_RESETS);
        JobRequest.DrainOptions drain = new JobRequest.DrainOptions(
                number, first, second, job.equals(ONLY_CLOSES), pid, job.equals(WITH_RESETS));
        return switch (kind) {
            case LEAD -> new JobRequest.Lead(order());
            case LIST -> new JobRequest.ListJobs(job);
            case IDENTIFY -> new JobRequest.Identify(pid);
            case EXPLAIN, EXPLAIN_WITH_RESETS -> new JobRequest.Explain(move);
            case MIGRATE, MIGRATE_WITH_RESETS -> new JobRequest.Migrate(move, number);
            case KILL -> new JobRequest.Kill(job, pid, number);
            case RESUME_COPY, DISCARD_COPY -> new JobRequest.Resolve(job, kind == Kind.RESUME_COPY);
            case DRAIN -> new JobRequest.Drain(drain, text);
            case DRAIN_PLAN ->
                new JobRequest.DrainPlan(drain, text.isEmpty() ? List.of() : List.of(text.split(",", -1)));
            case DRAIN_STATE -> new JobRequest.DrainState();
            case UNMANAGED -> new JobRequest.Unmanaged();
            case READINESS -> new JobRequest.Readiness(text.lines().toList());
            case OVERVIEW -> new JobRequest.Overview();
            case FREE -> new JobRequest.Free(text);
            case SLURM_LIMITS -> new JobRequest.SlurmLimits(job, text);
            case HIBERNATE -> new JobRequest.Hibernate(job, pid, first, second);
            case CHECKPOINT -> new JobRequest.Checkpoint(job, pid);
            case LIST_STORED -> new JobRequest.ListStored(job);
            case RESUME -> new JobRequest.Resume(job, text, first, second);
            case CANCEL_RESUME -> new JobRequest.CancelResume(job);
            case KILL_STORED -> new JobRequest.KillStored(job, number);
            case CHECK_STORE -> new JobRequest.CheckStore(first);
            case CANCEL_HANDOVER -> new JobRequest.CancelHandover(job, pid);
            case SURVEY_SLURM -> new JobRequest.SurveySlurm(text);
            case HAND_OVER ->
                new JobRequest.HandOver(
                        job,
                        text.substring(text.indexOf(' ') + 1),
                        text.split(" ", 2)[0],
                        numbered(CAUSES),
                        pid,
                        first);
            case STORE_PARTS -> new JobRequest.StoreParts(job, numbered(CAUSES), first);
            case PREEMPT -> new JobRequest.Preempt(job);
            case REBOOT -> new JobRequest.Reboot(numbered(STEPS), text);
        };
    }

    private JobOrder<?> order() {
        try {
            return JobOrderCodec.decode(text);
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
