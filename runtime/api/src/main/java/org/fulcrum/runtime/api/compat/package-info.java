/** Adapts the formats of earlier releases that both nodes and consoles read. */
@NullMarked
package org.fulcrum.runtime.api.compat;

import org.jspecify.annotations.NullMarked;
