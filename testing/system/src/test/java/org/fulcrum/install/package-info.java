/** Tests that install Fulcrum's packages into clean Debian systems. */
@NullMarked
package org.fulcrum.install;

import org.jspecify.annotations.NullMarked;
