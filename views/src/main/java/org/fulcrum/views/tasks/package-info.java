/**
 * The panel beside the map with the reboots, drains and hibernations in progress. Each task follows from the state of
 * the cluster, so a new console shows the same tasks. Only for the JavaFX thread.
 */
@NullMarked
package org.fulcrum.views.tasks;

import org.jspecify.annotations.NullMarked;
