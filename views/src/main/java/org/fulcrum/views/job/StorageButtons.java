package org.fulcrum.views.job;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import javafx.scene.control.Button;
import javafx.scene.layout.HBox;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Operator;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.NodeWords;
import org.fulcrum.views.kit.data.Notice;

/** The buttons that store a job, let it resume, and cancel these orders. Each result becomes a notice. */
final class StorageButtons extends HBox {
    private final Operator operator;
    private final Notice.Board notices;
    private final Executor fxThread;
    private final Button hibernate =
            Controls.button("job-hibernate", "Hibernate", () -> this.job.ifPresent(shown -> hibernate(shown, false)));
    private final Button resume =
            Controls.button("job-resume", "Resume", () -> this.job.ifPresent(shown -> resume(shown, false)));
    private final Button cancel =
            Controls.button("job-cancel-move", "Cancel the move", () -> this.move.ifPresent(this::cancel));
    private Optional<JobEntry> job = Optional.empty();
    private Optional<Activity> move = Optional.empty();

    StorageButtons(Operator operator, Notice.Board notices, Executor fxThread) {
        super(10);
        this.operator = operator;
        this.notices = notices;
        this.fxThread = fxThread;
        hibernate.setTooltip(Controls.tooltip("Store the job on shared storage, and free its node"));
        resume.setTooltip(Controls.tooltip("Let the job continue on the best node"));
        Controls.collapseWhenHidden(hibernate, resume, cancel);
        getChildren().addAll(hibernate, resume, cancel);
    }

    /** Shows the button that fits a job and its move in progress. */
    void show(JobEntry shown, Optional<Activity> inProgress) {
        job = Optional.of(shown);
        move = inProgress;
        hibernate.setVisible(move.isEmpty() && !shown.isStored());
        resume.setVisible(move.isEmpty() && shown.isStored());
        cancel.setVisible(move.isPresent());
    }

    private void hibernate(JobEntry target, boolean nohup) {
        report(
                target,
                operator.jobs().hibernate(target.job().key(), nohup),
                nohup ? "" : Jobs.STREAM_CODE,
                new Notice.Action("Free it, and store it", () -> hibernate(target, true)));
    }

    private void resume(JobEntry target, boolean acceptsChangedFiles) {
        report(
                target,
                operator.jobs().resume(target.job().key(), acceptsChangedFiles),
                acceptsChangedFiles ? "" : Jobs.CHANGED_FILE_CODE,
                new Notice.Action("Resume anyway", () -> resume(target, true)));
    }

    /** Offers a remedy if the order is refused only with a certain code. */
    private void report(JobEntry target, CompletableFuture<MoveResult> order, String code, Notice.Action remedy) {
        Answer.deliver(
                order,
                fxThread,
                result -> {
                    boolean helps = result instanceof MoveResult.Refused(List<Reason> reasons)
                            && reasons.stream().allMatch(reason -> reason.code().equals(code));
                    String warnings = result.warnings().stream()
                            .map(warning -> " Warning: " + warning.text() + ".")
                            .collect(Collectors.joining());
                    notices.show(new Notice(
                            result.succeeded() && warnings.isEmpty() ? Notice.Tone.SUCCESS : Notice.Tone.WARNING,
                            NodeWords.of("The " + target.shortName()
                                    + (result instanceof MoveResult.Refused || result instanceof MoveResult.RolledBack
                                            ? " was "
                                            : " ")
                                    + result.describe() + "." + warnings),
                            Optional.of(remedy).filter(_ -> helps)));
                },
                why -> warn("The order for " + target.shortName() + " has failed: " + why));
    }

    private void cancel(Activity running) {
        Answer.deliver(
                running.from().equals(MoveCost.STORAGE)
                        ? operator.jobs()
                                .cancelResume(running.to(), running.job().orElseThrow())
                        : operator.cancel(running.process()),
                fxThread,
                _ -> {},
                why -> warn("The move was not cancelled: " + why));
    }

    private void warn(String text) {
        notices.show(Notice.of(Notice.Tone.WARNING, text));
    }
}
