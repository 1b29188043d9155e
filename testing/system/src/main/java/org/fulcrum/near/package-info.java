/** Selects the tests that a change is most likely to break. */
@NullMarked
package org.fulcrum.near;

import org.jspecify.annotations.NullMarked;
