package org.fulcrum.views.overview;

import java.util.List;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Recommendation;

/** Commands that the buttons of the overview send to the rest of the console. */
public interface OverviewCommands {

    /** Opens the screen of a node. */
    void showNode(String node);

    /** Opens the table of programs with only the lost programs. */
    void showLostPrograms();

    /** Opens the pane for the maintenance of nodes. Without nodes, it shows the latest rolling reboot. */
    void maintain(List<String> nodes);

    /** Cancels the handover of a job. */
    void cancelMove(String id);

    /** Opens the pane that detaches a site. */
    void detach(String site);

    /** Lets a node take programs again. */
    void open(String node);

    /** Dismisses the death of a node. */
    void dismiss(String node);

    /** Moves a program to the node that is best for it. */
    void moveToBestNode(ProcessKey program);

    /** Orders a recommended move, or shows a notice if the situation has changed. */
    void apply(Recommendation recommendation);

    /** Shows the list of programs with only the stored jobs. */
    void showStoredJobs();
}
