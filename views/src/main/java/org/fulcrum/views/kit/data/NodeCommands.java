package org.fulcrum.views.kit.data;

import java.util.List;

/** Commands in the menu of a node. */
public interface NodeCommands {
    /**
     * Opens the pane that asks for the aim of a maintenance. Several nodes get a rolling reboot; no nodes show the
     * latest one.
     */
    void maintain(List<String> nodes);

    /** Opens the pane that explains what cordoning a node means, and asks for a reason. */
    void cordon(String node);

    /**
     * Opens the pane that shows which programs would leave a node, and asks for a reason. During a drain, the pane
     * shows the progress.
     */
    void drain(String node);

    /** Opens the pane that gives all jobs of a node new homes, so that its machine can be switched off. */
    void prepareSwitchOff(String node);

    /** Orders a node to take processes again. */
    void acceptProcesses(String node);
}
