/** The verbs for whole jobs, and their output. */
@NullMarked
package org.fulcrum.runtime.cli.job;

import org.jspecify.annotations.NullMarked;
