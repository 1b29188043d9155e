package org.fulcrum.views.kit.data;

import org.fulcrum.runtime.api.Destination;

/** Gives jobs new homes for any screen, and opens their pages. */
public interface JobCommands {
    /** The target of a hibernation. */
    Destination STORAGE = new Destination.Storage();

    /** Opens the page of a job. */
    void showJob(String id);

    /** Opens the list of nodes, from which the user chooses the new home of a job. */
    void chooseHome(String id);

    /**
     * Gives a job a new home, and shows a notice with the result. A stored job resumes; {@link #STORAGE} stores a job.
     */
    void moveJob(String id, Destination to);

    /** Shows the map and continues the current mouse drag there. Must be called when a drag is detected. */
    void dragJob(String id);

    /** Writes a checkpoint of a protected job now, and shows a notice with the result. */
    void checkpoint(String id);

    /** Cancels the move, the handover or the resume of a job. */
    void cancelMove(String id);

    /** Shows the list of programs with only the stored jobs. */
    void showStoredJobs();
}
