/** Finds the nodes, processes and jobs that a command names by lists, patterns or filters. */
@NullMarked
package org.fulcrum.runtime.cli.select;

import org.jspecify.annotations.NullMarked;
