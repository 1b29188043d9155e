package org.fulcrum.runtime.archive;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.member.membership.Visibility;
import org.jspecify.annotations.Nullable;

/**
 * An event as nodes store and exchange it. The names of the components are the keys of the stored format.
 *
 * @param id the same in all copies of the event, also if several nodes have noticed it
 * @param withdrawn true if the event with this id has turned out to be wrong
 * @param offsetSeconds offset from UTC on the node that recorded the event
 * @param program the program that the event is about
 * @param warnings what a job that has moved may notice; release 0.2 omits this key
 * @param job id of the job that the event is about as a whole; release 0.2 omits this key
 * @param label that job with its name and user; release 0.2 omits this key
 */
record StoredEvent(
        String id,
        boolean withdrawn,
        long timeMillis,
        int offsetSeconds,
        ClusterEvent.Kind kind,
        String node,
        String to,
        @Nullable StoredProgram program,
        String askedBy,
        boolean automatic,
        String reason,
        ClusterEvent.Result result,
        String detail,
        List<String> warnings,
        String job,
        @Nullable JobLabel label) {

    private static final int MAX_TEXT_CHARS = 400;
    private static final int MAX_WARNINGS = 16;

    StoredEvent {
        PackedJson.requireFields(id, kind, node, result, ZoneOffset.ofTotalSeconds(offsetSeconds));
        job = PlainText.shortened(Objects.requireNonNullElse(job, ""), MAX_TEXT_CHARS);
        to = PlainText.shortened(to, MAX_TEXT_CHARS);
        askedBy = PlainText.shortened(askedBy, MAX_TEXT_CHARS);
        reason = PlainText.shortened(reason, MAX_TEXT_CHARS);
        detail = PlainText.shortened(detail, MAX_TEXT_CHARS);
        warnings = Objects.requireNonNullElse(warnings, List.<String>of()).stream()
                .limit(MAX_WARNINGS)
                .map(text -> PlainText.shortened(text, MAX_TEXT_CHARS))
                .toList();
    }

    /** Returns an event that nobody has asked for. */
    static StoredEvent of(
            String id,
            long timeMillis,
            ClusterEvent.Kind kind,
            String node,
            ClusterEvent.Result result,
            String detail) {
        int offset = ZoneId.systemDefault()
                .getRules()
                .getOffset(Instant.ofEpochMilli(timeMillis))
                .getTotalSeconds();
        return new StoredEvent(
                id,
                false,
                timeMillis,
                offset,
                kind,
                node,
                "",
                null,
                "",
                false,
                "",
                result,
                detail,
                List.of(),
                "",
                null);
    }

    StoredEvent about(@Nullable StoredProgram other, String target) {
        return new StoredEvent(
                id,
                withdrawn,
                timeMillis,
                offsetSeconds,
                kind,
                node,
                target,
                other,
                askedBy,
                automatic,
                reason,
                result,
                detail,
                warnings,
                job,
                label);
    }

    StoredEvent orderedBy(String asker, boolean isNode, String why) {
        return new StoredEvent(
                id,
                withdrawn,
                timeMillis,
                offsetSeconds,
                kind,
                node,
                to,
                program,
                asker,
                isNode,
                why,
                result,
                detail,
                warnings,
                job,
                label);
    }

    StoredEvent ofJob(@Nullable JobLabel whole, List<String> texts) {
        return new StoredEvent(
                id,
                withdrawn,
                timeMillis,
                offsetSeconds,
                kind,
                node,
                to,
                program,
                askedBy,
                automatic,
                reason,
                result,
                detail,
                texts,
                whole == null ? job : whole.id(),
                whole);
    }

    StoredEvent asWithdrawal() {
        return new StoredEvent(
                id,
                true,
                timeMillis,
                offsetSeconds,
                kind,
                node,
                to,
                program,
                askedBy,
                automatic,
                reason,
                result,
                detail,
                warnings,
                job,
                label);
    }

    /**
     * Returns the part that a reader may see. As in the audit log, only operators see who moved the programs of others.
     * A warning can name files, which reveal as much as arguments.
     */
    Optional<StoredEvent> visibleTo(Visibility view) {
        if (program == null && label == null) {
            return Optional.of(this);
        }
        int uid =
                program != null ? program.uid() : Objects.requireNonNull(label).uid();
        boolean seesArguments = view.reader().seesArgumentsOf(uid);
        boolean seesAsker = automatic || !reason.isEmpty() || seesArguments;
        return !view.seesProgramsOf(uid)
                ? Optional.empty()
                : Optional.of(about(
                                program == null ? null : program.visibleTo(view).orElseThrow(), to)
                        .orderedBy(seesAsker ? askedBy : "", automatic, reason)
                        .ofJob(label == null ? null : label.visibleTo(view), seesArguments ? warnings : List.of()));
    }

    ClusterEvent toEvent() {
        Optional<StoredProgram> subject = Optional.ofNullable(program);
        Optional<JobLabel> ofJob = Optional.ofNullable(label)
                .or(() -> subject.map(StoredProgram::job))
                .filter(known -> !known.id().isEmpty());
        return new ClusterEvent(
                Instant.ofEpochMilli(timeMillis).atOffset(ZoneOffset.ofTotalSeconds(offsetSeconds)),
                kind,
                node,
                to,
                subject.map(StoredProgram::key),
                subject.map(StoredProgram::command)
                        .or(() -> ofJob.map(JobLabel::command))
                        .orElse(""),
                subject.map(StoredProgram::user)
                        .or(() -> ofJob.map(JobLabel::user))
                        .orElse(""),
                askedBy,
                automatic,
                reason,
                result,
                detail,
                warnings,
                job,
                ofJob.map(JobLabel::toName));
    }
}
