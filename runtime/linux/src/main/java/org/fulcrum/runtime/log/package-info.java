/** The names of log events, and the format of log lines. All threads may use this package. */
@NullMarked
package org.fulcrum.runtime.log;

import org.jspecify.annotations.NullMarked;
