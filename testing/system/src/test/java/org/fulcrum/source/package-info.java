/** Tests that check the source files of the whole repository. */
@NullMarked
package org.fulcrum.source;

import org.jspecify.annotations.NullMarked;
