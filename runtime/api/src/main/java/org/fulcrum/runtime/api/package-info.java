/**
 * Snapshots that a console or a command line shows, and the commands that both can send. The module views may use no
 * other package of the runtime. The records are immutable, and all types can be shared between threads. This package
 * does no I/O.
 */
@NullMarked
package org.fulcrum.runtime.api;

import org.jspecify.annotations.NullMarked;
