/**
 * Whole jobs: what all their packages share. A package below uses only those before it: family, scratch, container,
 * ipc, holding, examination, image, copy, store, caller, move, service. Paths have one character per byte.
 */
@NullMarked
package org.fulcrum.runtime.job;

import org.jspecify.annotations.NullMarked;
