package org.fulcrum.views.kit.data;

import java.util.List;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.ProcessKey;

/** Moves programs for any screen. All moves of a window share their notices and their undo history. */
public interface ProgramCommands {

    /** Orders moves, and shows a notice with the result. Leaves out programs that are lost or already moving. */
    void move(List<ProcessKey> programs, Destination to);

    /** Opens the list of nodes, from which the user chooses the target of the programs. */
    void chooseNode(List<ProcessKey> programs);

    /** Shows the map and continues the current mouse drag there. Must be called when a drag is detected. */
    void drag(List<ProcessKey> programs);

    /** Returns whether a program is moving or has been ordered to move. */
    boolean isMoving(ProcessKey program);
}
