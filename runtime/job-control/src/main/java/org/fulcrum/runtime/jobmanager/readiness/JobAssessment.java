package org.fulcrum.runtime.jobmanager.readiness;

import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.readiness.Ability;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.api.readiness.Prospect;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.move.JobInspection;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.slurm.requeue.RequeueForecast;

/** Combines the answers of Slurm with the examination of a job's processes. */
record JobAssessment(SurveySettings settings) {
    private static final int MAX_REASONS = 8;
    private static final int MAX_CHARS = 400;
    private static final Prospect YES = Prospect.of(List.of());

    /** The checks for a job outside Slurm. */
    static final RequeueForecast.Result OUTSIDE_SLURM = new RequeueForecast.Result(YES, YES, YES, false);

    /** Examines the processes of one job for one kind of destination. */
    interface Examiner {
        Prospect examine(Ability ability);
    }

    /** Returns an examiner that makes each examination at most once. */
    Examiner examinerOf(JobInspection inspection) {
        Map<Ability, Prospect> results = new EnumMap<>(Ability.class);
        return ability -> results.computeIfAbsent(ability, _ -> examine(inspection, ability));
    }

    /** Only a freeze shows whether a short-lived state passes. A process that cannot be read is such a state, too. */
    private Prospect examine(JobInspection inspection, Ability ability) {
        try {
            List<Reason> findings = inspection.findings(new AssumedTarget(ability, settings.sharedDirectories()));
            Prospect lasting = Prospect.of(findings.stream()
                    .filter(reason -> !Obstacle.BUSY.causes(reason))
                    .toList());
            return findings.stream()
                    .filter(Obstacle.BUSY::causes)
                    .map(reason -> Prospect.unknown(reason.text()))
                    .reduce(lasting, Prospect::and);
        } catch (JobRefused e) {
            return Prospect.of(List.of(e.reason()));
        } catch (IOException | RuntimeException e) {
            return Prospect.unknown("its examination has failed: " + Failures.describe(e));
        }
    }

    /** Returns the answer for one ability. */
    Prospect answer(Ability ability, RequeueForecast.Result slurm, Examiner examiner) {
        Prospect storage = settings.canStore()
                ? YES
                : Prospect.of(List.of(ObstacleKind.NO_STORAGE.blocker(
                        "the node has no checkpoint directory; set checkpoint.directory")));
        Prospect all = switch (ability) {
            case MIGRATE ->
                withProcesses(slurm.migrate(), slurm.needsStorage() ? Ability.HIBERNATE : ability, examiner);
            case HIBERNATE ->
                withProcesses(slurm.hibernate(), ability, examiner).and(storage);
            case PROTECT -> withProcesses(slurm.protect(), ability, examiner).and(storage);
        };
        return new Prospect(
                all.answer(),
                Prospect.of(all.reasons()).reasons().stream()
                        .filter(reason ->
                                all.answer() != Prospect.Answer.UNKNOWN || reason.severity() == Reason.Severity.NOTE)
                        .limit(MAX_REASONS)
                        .map(reason -> reason.withText(PlainText.shortened(reason.text(), MAX_CHARS)))
                        .toList());
    }

    /** As in {@code explain}, an obstacle in Slurm ends the checks. The connections of srun would only repeat it. */
    private static Prospect withProcesses(Prospect slurm, Ability destination, Examiner examiner) {
        return slurm.answer() == Prospect.Answer.YES ? slurm.and(examiner.examine(destination)) : slurm;
    }
}
