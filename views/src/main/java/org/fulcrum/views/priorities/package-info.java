/**
 * The screen that shows which nodes accept the guests of which sites, and lets administrators change this order. Only
 * for the JavaFX thread.
 */
@NullMarked
package org.fulcrum.views.priorities;

import org.jspecify.annotations.NullMarked;
