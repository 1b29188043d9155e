/**
 * Map of the cluster. A lane shows a site, a card or a tile shows a node, and a chip shows a program on the card of its
 * current node. The user moves programs by dragging them or with the keyboard.
 *
 * <p>{@link org.fulcrum.views.map.MapView} draws the state in {@code model} with the controls in {@code cards}.
 *
 * <p>Nothing moves under the pointer: {@code NodeOrder} decides when nodes change places, and {@code ChipSlots} when
 * chips do. Only visible rows are drawn: each lane has a {@code NodeGrid} that computes the place of every node.
 * {@code CardGrid} takes controls for the visible rows from {@code CardPool}, and {@code TileGrid} paints them on a
 * canvas.
 *
 * <p>A drag consists of mouse events inside the window. The drag and drop of the platform is not used, because not
 * every display server allows a preflight result to be shown during the drag.
 *
 * <p>All classes must be used on the JavaFX thread. The answers of the operator return to this thread through the
 * executor that the controller was created with.
 */
@NullMarked
package org.fulcrum.views.map;

import org.jspecify.annotations.NullMarked;
