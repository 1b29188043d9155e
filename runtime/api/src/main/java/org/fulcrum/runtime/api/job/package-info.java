/** Jobs, and what keeps the machine of a node from being switched off. Only immutable records. */
@NullMarked
package org.fulcrum.runtime.api.job;

import org.jspecify.annotations.NullMarked;
