package org.fulcrum.views.maintenance;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javafx.geometry.Pos;
import javafx.scene.control.Label;
import javafx.scene.layout.HBox;
import org.fulcrum.runtime.api.job.HomeJobs;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.api.job.SwitchOffPlan;
import org.fulcrum.views.kit.Controls;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.SnapshotIndex;

/** The offer to store the jobs for which no node has room. */
final class RoomOffer extends HBox {
    private final Label text = Controls.label("screen-warning");

    RoomOffer(String id, Runnable accept) {
        super(10);
        setId(id + "-offer");
        setAlignment(Pos.CENTER_LEFT);
        getStyleClass().add("room-offer");
        text.setWrapText(true);
        text.setMinHeight(USE_PREF_SIZE);
        Controls.collapseWhenHidden(this);
        getChildren().addAll(text, Controls.space(), Controls.button(id + "-store", "Store them", accept));
    }

    /**
     * Returns the number of jobs that a node's drain could store, but does not. Only a plan knows whether room is the
     * cause of an obstacle.
     */
    static long count(SnapshotIndex cluster, String node, List<NodeNeed> needs, Optional<SwitchOffPlan> plan) {
        HomeJobs.Traits traits = cluster.jobs().traits(node);
        Set<String> planned = plan.stream()
                .flatMap(known -> known.jobs().stream())
                .filter(SwitchOffPlan.Step::lacksRoom)
                .map(SwitchOffPlan.Step::id)
                .collect(Collectors.toSet());
        return !traits.canStore() || traits.hibernates()
                ? 0
                : needs.stream()
                        .filter(need -> !need.underWay() && planned.contains(need.subject())
                                || cluster.jobs()
                                        .job(need.subject())
                                        .flatMap(job -> job.job().waiting())
                                        .filter(wait -> !wait.isHandover())
                                        .isPresent())
                        .count();
    }

    /** Shows the offer for a number of jobs; 0 hides it. */
    void show(long jobs) {
        setVisible(jobs > 0);
        text.setText(Formats.quantity(jobs, "job has", "jobs have")
                + " no room on another node. Stored jobs resume by themselves as soon as there is room.");
    }
}
