package org.fulcrum.views.tasks;

import java.util.List;
import org.fulcrum.views.kit.data.Notice;

/**
 * One reboot, drain, hibernation or resume. Does not use JavaFX.
 *
 * @param id unique among the tasks, for stylesheets and tests
 * @param actions the buttons that the role of the user permits
 * @param steps the timeline of a rolling reboot; empty for other tasks
 */
record Task(String id, String title, String status, State state, List<Notice.Action> actions, List<Step> steps) {
    /** Decides the colour. */
    enum State {
        WAITING,
        ACTIVE,
        OBSTACLE,
        DONE,
        FAILED
    }

    /** The row of one node. {@code from}, {@code to} and {@code now} are places on the timeline, 0 to 1. */
    record Step(String node, String text, State state, double from, double to, double now, Runnable show) {}
}
