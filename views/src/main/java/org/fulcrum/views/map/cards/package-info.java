/**
 * The controls of the map: lanes, cards, tiles and chips.
 *
 * <p>All classes must be used on the JavaFX thread.
 */
@NullMarked
package org.fulcrum.views.map.cards;

import org.jspecify.annotations.NullMarked;
