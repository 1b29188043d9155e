package org.fulcrum.views.map;

import java.util.List;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.kit.ModalLayer;
import org.fulcrum.views.map.model.MapController;
import org.fulcrum.views.map.model.MapModel;

/** Layer on top of the screens that shows the list of nodes. */
public final class ChooserLayer extends ModalLayer {
    private final MapModel model;
    private final MapController controller;

    /** Creates an empty layer. */
    public ChooserLayer(MapModel model, MapController controller) {
        this.model = model;
        this.controller = controller;
    }

    /** Lets the user choose the target of programs, and orders their moves. */
    public void chooseFor(List<ProcessKey> keys) {
        List<ProcessSnapshot> programs = controller.moves().movable(keys);
        if (!programs.isEmpty()) {
            NodeChooser nodes = new NodeChooser(programs, model.targets(), controller, this::close, (node, result) -> {
                close();
                controller.orderMove(programs, node, result);
            });
            open(nodes, nodes::takeFocus);
        }
    }
}
