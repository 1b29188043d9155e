/**
 * The screen with the result of {@code fulcrum survey}: the share of jobs that can leave, and the obstacles of the
 * others. Only for the JavaFX thread.
 */
@NullMarked
package org.fulcrum.views.readiness;

import org.jspecify.annotations.NullMarked;
