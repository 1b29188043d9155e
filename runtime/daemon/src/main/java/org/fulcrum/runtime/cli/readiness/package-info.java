/** The verb {@code survey}: its tables, its JSON, and the merging of the results of many nodes. */
@NullMarked
package org.fulcrum.runtime.cli.readiness;

import org.jspecify.annotations.NullMarked;
