/** Formats figures for people. The decisions of {@code core} use this package too, so it depends on nothing. */
@NullMarked
package org.fulcrum.runtime.api.unit;

import org.jspecify.annotations.NullMarked;
