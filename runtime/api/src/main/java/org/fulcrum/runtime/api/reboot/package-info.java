/** The orders for rolling reboots, and their progress. */
@NullMarked
package org.fulcrum.runtime.api.reboot;

import org.jspecify.annotations.NullMarked;
