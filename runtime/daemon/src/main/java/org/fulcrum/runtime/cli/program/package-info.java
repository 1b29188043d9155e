/** Verbs that start, list and move programs. */
@NullMarked
package org.fulcrum.runtime.cli.program;

import org.jspecify.annotations.NullMarked;
