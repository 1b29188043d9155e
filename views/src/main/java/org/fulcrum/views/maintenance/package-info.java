/**
 * The pane that empties a node of all its jobs and guests, until its machine can be switched off. Only for the JavaFX
 * thread.
 */
@NullMarked
package org.fulcrum.views.maintenance;

import org.jspecify.annotations.NullMarked;
