package org.fulcrum.views.map.model;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOptions;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.Notice;

/**
 * The user's choice for a job: a new home, a hibernation or a resume. A new home is for one part, the others are for
 * all.
 *
 * @param isForced frees the job from its streams before a hibernation, and accepts changed files in a resume
 */
record JobMoveChoice(JobEntry job, Destination to, boolean isForced) {
    boolean usesStorage() {
        return job.isStored() || to.equals(JobCommands.STORAGE);
    }

    CompletableFuture<MoveResult> send(Jobs jobs) {
        if (job.isStored()) { // Slurm chooses the nodes of its jobs
            Destination node = job.job().slurmId().isEmpty() ? to : new Destination.Best();
            return jobs.send(job.order(new JobAction.Resume(node, JobOptions.NONE.withChangedFilesAccepted(isForced))));
        }
        return usesStorage()
                ? jobs.send(job.order(new JobAction.Hibernate(JobOptions.NONE.withNohup(isForced))))
                : jobs.move(job.job().key(), to);
    }

    /** Returns the question before an order that Undo cannot take back: Slurm gives the job's CPUs to waiting jobs. */
    Optional<Notice.Question> question(long waitingJobs, Runnable order) {
        return Optional.of(new Notice.Question(
                        "Hibernate " + job.wholeName() + "?",
                        PreflightText.queueAfterHibernation(waitingJobs) + " Undo cannot give the job its CPUs back.",
                        new Notice.Action("Hibernate", order)))
                .filter(_ -> waitingJobs > 0
                        && !job.isStored()
                        && to.equals(JobCommands.STORAGE)
                        && !job.job().slurmId().isEmpty());
    }

    /** Returns the parts that the order moves. */
    List<JobEntry> parts() {
        return usesStorage() ? job.reportedParts() : List.of(job);
    }

    /** Returns the name of what the order moves. */
    String subject() {
        return usesStorage() ? job.wholeName() : job.shortName();
    }

    /** Returns the target that undoes the order. Stored parts do not all return to the node of one part. */
    Destination origin() {
        return job.hasParts() && to.equals(JobCommands.STORAGE)
                ? new Destination.Best()
                : Destination.parse(job.home());
    }

    /** Returns the notice about a hibernation or a resume that has succeeded. */
    Optional<Notice> notice(MoveResult result) {
        String warnings = result.warnings().stream()
                .map(warning -> " Warning: " + warning.text() + ".")
                .collect(Collectors.joining());
        return Optional.of(Notice.of(
                        warnings.isEmpty() ? Notice.Tone.SUCCESS : Notice.Tone.WARNING,
                        NodeWords.of(subject() + " " + result.describe() + "." + warnings)))
                .filter(_ -> usesStorage() && result.succeeded());
    }

    /** Returns why an order for the storage has no result. A job of Slurm may still wait for its start. */
    String failure(String why) {
        return subject() + (job.isStored() ? " is still stored: " : " was not stored: ") + why;
    }

    String undoLabel() {
        return job.isStored() ? "Hibernate again" : usesStorage() ? "Resume" : "Move back";
    }

    /** Returns the label of the forced order, if that would remove all causes of a refusal. */
    Optional<String> remedy(MoveResult result) {
        String code = job.isStored() ? Jobs.CHANGED_FILE_CODE : Jobs.STREAM_CODE;
        return Optional.of(job.isStored() ? "Resume anyway" : "Free it, and store it")
                .filter(_ -> usesStorage()
                        && !isForced
                        && result instanceof MoveResult.Refused(List<Reason> reasons)
                        && reasons.stream().allMatch(reason -> reason.code().equals(code)));
    }
}
