package org.fulcrum.views.kit.data;

import org.fulcrum.runtime.api.Destination;

/** Gives jobs new homes for any screen, and opens their pages. */
public interface JobCommands {
    /** Opens the page of a job. */
    void showJob(String id);

    /** Opens the list of nodes, from which the user chooses the new home of a job. */
    void chooseHome(String id);

    /** Gives a job a new home, and shows a notice with the result. */
    void moveJob(String id, Destination to);

    /** Shows the map and continues the current mouse drag there. Must be called when a drag is detected. */
    void dragJob(String id);
}
