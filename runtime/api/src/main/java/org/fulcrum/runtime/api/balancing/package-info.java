/** What load balancing has decided, and what Fulcrum has gained. */
@NullMarked
package org.fulcrum.runtime.api.balancing;

import org.jspecify.annotations.NullMarked;
