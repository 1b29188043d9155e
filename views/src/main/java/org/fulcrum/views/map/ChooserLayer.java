package org.fulcrum.views.map;

import java.util.List;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.views.kit.ModalLayer;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.map.model.MapController;
import org.fulcrum.views.map.model.MapModel;
import org.fulcrum.views.map.model.ProcessText;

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
            NodeChooser nodes = new NodeChooser(
                    "Move " + ProcessText.shortName(programs) + " to",
                    programs.getFirst().node(),
                    model.targets(),
                    (node, listener) -> controller.requestPreflight(programs, node, listener),
                    this::close,
                    (node, result) -> {
                        close();
                        controller.orderMove(programs, node, result);
                    });
            open(nodes, nodes::takeFocus);
        }
    }

    /** Lets the user choose the new home of a job, and orders its move. */
    public void chooseHome(String id) {
        controller.moves().movableJob(id).map(List::of).ifPresent(this::chooseCommonHome);
    }

    /** Does the same for one or more jobs. */
    public void chooseCommonHome(List<JobEntry> jobs) {
        JobEntry job = jobs.getFirst();
        String name = jobs.size() == 1 ? job.shortName() : jobs.size() + " jobs";
        List<NodeSnapshot> local = model.targets().stream()
                .filter(node -> model.otherSite(node.name()).isEmpty())
                .toList();
        NodeChooser nodes = new NodeChooser(
                job.isStored() ? "Resume " + name + " on" : "New home of " + name,
                job.home(),
                local,
                (node, listener) -> controller.checkJobs(jobs, node, listener),
                this::close,
                (node, result) -> {
                    close();
                    controller.moveJobs(jobs, node, result);
                });
        open(nodes, nodes::takeFocus);
    }
}
