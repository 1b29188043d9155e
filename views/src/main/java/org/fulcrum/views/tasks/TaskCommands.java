package org.fulcrum.views.tasks;

import java.util.List;

/** Commands that the buttons of tasks send to the rest of the console. */
public interface TaskCommands {
    /** Opens the pane for the maintenance of nodes. Without nodes, it shows the latest rolling reboot. */
    void maintain(List<String> nodes);

    /** Asks the user, and then stops the rolling reboot after the present nodes. */
    void stopReboot();

    /** Lets a node take programs again. */
    void open(String node);

    /** Cancels the handover, the hibernation or the resume of a job. */
    void cancelMove(String id);
}
