/** The steps of {@code fulcrum join}: writing the configuration of a new member, and starting its service. */
@NullMarked
package org.fulcrum.runtime.cli.join;

import org.jspecify.annotations.NullMarked;
