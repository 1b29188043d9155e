/** Verbs that show and control nodes, sites and the policy. */
@NullMarked
package org.fulcrum.runtime.cli.cluster;

import org.jspecify.annotations.NullMarked;
