/**
 * Prints the summary at the end of {@code ./fulcrum test}. These classes run as source files, because the build may
 * have failed. So they use only the JDK.
 */
@NullMarked
package org.fulcrum.summary;

import org.jspecify.annotations.NullMarked;
