/** Tests that move real programs in a lab, and check that the programs notice nothing. */
@NullMarked
package org.fulcrum.lab.program;

import org.jspecify.annotations.NullMarked;
