/** Writes the log to journald, or to standard error. */
@NullMarked
package org.fulcrum.runtime.linux.journald;

import org.jspecify.annotations.NullMarked;
