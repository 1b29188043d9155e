/** Generates the manual pages and the bash completion of the packages from the definitions of the commands. */
@NullMarked
package org.fulcrum.manual;

import org.jspecify.annotations.NullMarked;
