/** Tests rolling reboots in a lab. */
@NullMarked
package org.fulcrum.lab.reboot;

import org.jspecify.annotations.NullMarked;
