/**
 * Snapshots that a console or a command line shows, and the results of requests. The records are immutable, and all
 * types can be shared between threads. This package does no I/O.
 */
@NullMarked
package org.fulcrum.runtime.api;

import org.jspecify.annotations.NullMarked;
