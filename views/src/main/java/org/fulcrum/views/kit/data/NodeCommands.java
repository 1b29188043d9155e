package org.fulcrum.views.kit.data;

/** Commands in the menu of a node. */
public interface NodeCommands {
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
