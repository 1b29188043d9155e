/** Verbs that set up, check and run a node, and verbs for keys. */
@NullMarked
package org.fulcrum.runtime.cli.setup;

import org.jspecify.annotations.NullMarked;
