/** Prepares the runtime's jar for a quick start. */
@NullMarked
package org.fulcrum.startup;

import org.jspecify.annotations.NullMarked;
