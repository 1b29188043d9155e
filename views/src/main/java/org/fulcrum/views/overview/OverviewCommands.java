package org.fulcrum.views.overview;

import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.views.tasks.TaskCommands;

/** Commands that the buttons of the overview send to the rest of the console. */
public interface OverviewCommands extends TaskCommands {

    /** Opens the screen of a node. */
    void showNode(String node);

    /** Opens the table of programs with only the lost programs. */
    void showLostPrograms();

    /** Opens the page of a job. */
    void showJob(String id);

    /** Opens the pane that detaches a site. */
    void detach(String site);

    /** Dismisses the death of a node. */
    void dismiss(String node);

    /** Moves a program to the node that is best for it. */
    void moveToBestNode(ProcessKey program);

    /** Orders a recommended move, or shows a notice if the situation has changed. */
    void apply(Recommendation recommendation);

    /** Shows the list of programs with only the stored jobs. */
    void showStoredJobs();
}
