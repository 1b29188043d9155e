package org.fulcrum.views.kit.data;

import org.fulcrum.runtime.api.NodeLoss;

/** Describes the programs of a node that does not respond or has died. Does not use JavaFX. */
public final class OutageText {
    private OutageText() {}

    /** Returns the numbers of programs, such as {@code 1 program lost, 2 unreachable}; empty if there are none. */
    public static String programs(NodeLoss loss) {
        int lost = loss.programs().size();
        int unreachable = loss.unreachable().size();
        if (lost == 0) {
            return unreachable == 0 ? "" : Formats.quantity(unreachable, "program") + " unreachable";
        }
        return Formats.quantity(lost, "program") + " lost"
                + (unreachable == 0 ? "" : ", " + Formats.count(unreachable) + " unreachable");
    }
}
