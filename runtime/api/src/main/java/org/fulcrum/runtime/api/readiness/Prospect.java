package org.fulcrum.runtime.api.readiness;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;

/**
 * Whether a job has one {@link Ability}.
 *
 * @param reasons the blockers and warnings; a note explains why the job could not be examined
 */
public record Prospect(Answer answer, List<Reason> reasons) {
    /** The possible answers, from the best to the worst. */
    public enum Answer {
        YES,
        UNKNOWN,
        NO;

        /** Returns the name in tables and in JSON. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Copies the reasons. Rejects missing values, because the record may come from a file. */
    public Prospect {
        Objects.requireNonNull(answer);
        reasons = List.copyOf(reasons);
        for (Reason reason : reasons) {
            Objects.requireNonNull(reason.severity());
            Objects.requireNonNull(reason.code());
            Objects.requireNonNull(reason.text());
        }
    }

    /** Returns the answer for the findings of a complete examination. */
    public static Prospect of(List<Reason> reasons) {
        Verdict verdict = Verdict.of(reasons, 0, 0);
        return new Prospect(verdict.possible() ? Answer.YES : Answer.NO, verdict.reasons());
    }

    /** Returns the answer for a check that could not be made. */
    public static Prospect unknown(String cause) {
        return new Prospect(Answer.UNKNOWN, List.of(Reason.note("not-examined", cause)));
    }

    /** Returns the worse of two answers, with the reasons of both. */
    public Prospect and(Prospect other) {
        return new Prospect(
                answer.compareTo(other.answer) >= 0 ? answer : other.answer,
                Stream.concat(reasons.stream(), other.reasons.stream())
                        .distinct()
                        .toList());
    }

    /** Returns the texts of the notes, which explain why a check could not be made. */
    public List<String> notes() {
        return reasons.stream()
                .filter(reason -> reason.severity() == Reason.Severity.NOTE)
                .map(Reason::text)
                .toList();
    }

    /** Returns the reasons for the answer "no". */
    public List<Reason> blockers() {
        return reasons.stream()
                .filter(reason -> reason.severity() == Reason.Severity.BLOCKER)
                .toList();
    }
}
