/**
 * Data about processes and nodes, independent of how it is read or written: mappings, thread states and images. Also
 * the interfaces that the package {@code linux} implements. Records are immutable and thread-safe.
 */
@NullMarked
package org.fulcrum.runtime.platform;

import org.jspecify.annotations.NullMarked;
