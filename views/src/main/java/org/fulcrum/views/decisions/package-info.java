/**
 * List of recommended moves. A recommendation is a move that a node would make automatically if the policy allowed it.
 * Each recommendation has its reasons, and the user can apply it with a click.
 *
 * <p>{@link org.fulcrum.views.decisions.SteadyRecommendations} decides which recommendations a window shows, and
 * whether they are still good. {@link org.fulcrum.views.decisions.DecisionsModel} converts them to rows.
 * {@link org.fulcrum.views.decisions.DecisionsController} orders a move when the user applies a recommendation. These
 * three do not use JavaFX. {@link org.fulcrum.views.decisions.DecisionsView} shows the list.
 *
 * <p>All classes must be used on the JavaFX thread. Moves that nodes made automatically are not listed here. The
 * activity list shows them with their reason.
 */
@NullMarked
package org.fulcrum.views.decisions;

import org.jspecify.annotations.NullMarked;
