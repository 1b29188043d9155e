package org.fulcrum.views.kit;

import org.fulcrum.views.kit.data.SnapshotIndex;

/** A screen of the console. Only the visible screen receives snapshots. */
public interface Screen {

    /** Shows a snapshot. Also called with the latest snapshot when the screen becomes visible. */
    void show(SnapshotIndex cluster);
}
