/** Verbs that start, list and move programs. */
@NullMarked
package org.fulcrum.runtime.node.cli.program;

import org.jspecify.annotations.NullMarked;
