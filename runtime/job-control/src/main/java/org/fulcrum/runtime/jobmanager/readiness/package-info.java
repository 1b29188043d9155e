/** Finds out which running jobs of a node could migrate, hibernate or be protected. Works with or without a daemon. */
@NullMarked
package org.fulcrum.runtime.jobmanager.readiness;

import org.jspecify.annotations.NullMarked;
