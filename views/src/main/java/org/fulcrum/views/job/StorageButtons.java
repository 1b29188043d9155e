package org.fulcrum.views.job;

import javafx.scene.control.Button;
import javafx.scene.layout.HBox;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.JobEntry;

/** The buttons that store a job, let it resume, write its checkpoint, and cancel its move. */
final class StorageButtons extends HBox {
    private final Button hibernate;
    private final Button resume;
    private final Button checkpoint;
    private final Button cancel;
    private String id = "";

    StorageButtons(JobCommands commands) {
        super(10);
        hibernate = Controls.button("job-hibernate", "Hibernate", () -> commands.moveJob(id, JobCommands.STORAGE));
        resume = Controls.button("job-resume", "Resume", () -> commands.moveJob(id, new Destination.Best()));
        checkpoint = Controls.button("job-checkpoint", "Checkpoint now", () -> commands.checkpoint(id));
        cancel = Controls.button("job-cancel-move", "Cancel the move", () -> commands.cancelMove(id));
        hibernate.setTooltip(Controls.tooltip("Store the job on shared storage, and free its node"));
        resume.setTooltip(Controls.tooltip("Let the job continue on the best node"));
        Controls.collapseWhenHidden(hibernate, resume, checkpoint, cancel);
        getChildren().addAll(hibernate, resume, checkpoint, cancel);
    }

    /** Shows the button that fits a job. */
    void show(JobEntry job, boolean isMoving) {
        id = job.id();
        hibernate.setVisible(!isMoving && !job.isStored());
        resume.setVisible(!isMoving && job.isStored());
        checkpoint.setVisible(!isMoving && job.job().checkpoints().isPresent());
        cancel.setVisible(isMoving);
    }
}
