package org.fulcrum.app.gallery;

import java.time.Instant;
import java.util.List;
import javafx.scene.control.ScrollPane;
import javafx.scene.layout.FlowPane;
import javafx.scene.layout.VBox;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.views.drain.DrainController;
import org.fulcrum.views.drain.DrainModel;
import org.fulcrum.views.drain.DrainView;
import org.fulcrum.views.kit.Toasts;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** Gallery page that shows the drain pane in its different stages. */
final class DrainPage extends ScrollPane {
    private static final Instant NOW = Instant.EPOCH;

    DrainPage() {
        NodeAvailability draining = SampleCluster.draining(SampleCluster.CHANGE_TIME, 3);
        NodeAvailability cordoned = new NodeAvailability(
                NodeAvailability.State.CORDONED, "", "root@n1", SampleCluster.CHANGE_TIME, 0, List.of());
        FlowPane content = new FlowPane(
                24,
                20,
                section("What would leave, and what would not", NodeAvailability.OPEN, true, false),
                section("Leaving: one is on its way, one could not so far", draining, true, false),
                section("Empty", draining.withState(NodeAvailability.State.DRAINED, 0, List.of()), true, false),
                section("To be cordoned, and the order was refused", NodeAvailability.OPEN, false, true),
                section("Cordoned", cordoned, false, false));
        content.getStyleClass().add("gallery-page");
        setContent(content);
        setFitToWidth(true);
    }

    private static VBox section(String title, NodeAvailability availability, boolean drain, boolean order) {
        DrainModel model = new DrainModel();
        DrainController controller = new DrainController(new SampleOperator(), model, new Toasts(), Runnable::run);
        DrainView view = new DrainView(model, controller);
        view.getStyleClass().add("plan-frame");
        model.onChange(view::render);
        if (availability.isDrainOrdered()) {
            controller.apply(new SnapshotIndex(
                    SampleCluster.snapshot(NOW, SampleCluster.draining(SampleCluster.CHANGE_TIME, 5))));
        }
        controller.apply(new SnapshotIndex(SampleCluster.snapshot(NOW, availability)));
        if (drain) {
            controller.drain("n2");
        } else {
            controller.cordon("n2");
        }
        if (order) {
            controller.confirm("");
        }
        return ControlsPage.section(title, view);
    }
}
