/**
 * The state of the map and the orders that it sends. {@code MapModel} contains the shown snapshot, the selection, the
 * drag and the pending orders. {@code MapController} asks for preflight checks. {@code MoveSender} sends the move
 * orders of all screens.
 *
 * <p>All classes must be used on the JavaFX thread.
 */
@NullMarked
package org.fulcrum.views.map.model;

import org.jspecify.annotations.NullMarked;
