/** The page of one job: its processes, its moves and its end. Only for the JavaFX thread. */
@NullMarked
package org.fulcrum.views.job;

import org.jspecify.annotations.NullMarked;
