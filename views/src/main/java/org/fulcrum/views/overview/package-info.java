/**
 * The first screen of the console: the figures, the tasks, the list of what needs attention, and the map with its
 * history.
 *
 * <p>{@link org.fulcrum.views.overview.OverviewView} arranges the parts. {@code Figures} and {@code Attention} compute
 * their texts and do not use JavaFX. {@code HistoryModel} asks the archive for the time that the user has chosen, and
 * passes the answer to the map. {@link org.fulcrum.views.overview.LossNotices} announces deaths on all screens.
 *
 * <p>All classes must be used on the JavaFX thread.
 */
@NullMarked
package org.fulcrum.views.overview;

import org.jspecify.annotations.NullMarked;
