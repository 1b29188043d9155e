package org.fulcrum.views.decisions;

import java.util.List;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.Notice;
import org.fulcrum.views.kit.data.ProgramCommands;

/** Applies recommendations. */
public final class DecisionsController {
    private final SteadyRecommendations recommendations;
    private final ProgramCommands commands;
    private final JobCommands jobs;
    private final Notice.Board notices;

    /** Creates a controller for the recommendations of one window. */
    public DecisionsController(
            SteadyRecommendations recommendations, ProgramCommands commands, JobCommands jobs, Notice.Board notices) {
        this.jobs = jobs;
        this.recommendations = recommendations;
        this.commands = commands;
        this.notices = notices;
    }

    /**
     * Orders exactly the move that the user has read. If the situation has changed, shows a notice instead. Does
     * nothing if the program is already moving.
     */
    public void apply(Recommendation shown) {
        if (commands.isMoving(shown.process())) {
            return;
        }
        recommendations
                .whyOutdated(shown)
                .ifPresentOrElse(
                        why -> notices.show(Notice.of(
                                Notice.Tone.WARNING,
                                "The situation has changed: %s. %s (%s) was not moved."
                                        .formatted(why, recommendations.program(shown), shown.process()))),
                        () -> order(shown));
    }

    private void order(Recommendation shown) {
        Destination to = new Destination.Node(shown.to());
        recommendations
                .jobOf(shown)
                .ifPresentOrElse(id -> jobs.moveJob(id, to), () -> commands.move(List.of(shown.process()), to));
    }
}
