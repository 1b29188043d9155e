/**
 * A frozen job as immutable records. Paths have one character per byte. Messages and files contain the fields in their
 * order, so new fields must come last.
 */
@NullMarked
package org.fulcrum.runtime.platform.job;

import org.jspecify.annotations.NullMarked;
