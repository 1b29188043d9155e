/**
 * Screen for one node: its last hour, its programs and guests, its drain, and whether its machine can be switched off.
 *
 * <p>{@link org.fulcrum.views.node.NodeStatus}, {@link org.fulcrum.views.node.NodeHistory} and
 * {@link org.fulcrum.views.node.ChartSeries} do not use JavaFX. All classes must be used on the JavaFX thread.
 */
@NullMarked
package org.fulcrum.views.node;

import org.jspecify.annotations.NullMarked;
