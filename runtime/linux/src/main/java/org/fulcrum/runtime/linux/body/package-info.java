/**
 * A process on its host. {@code Vessel} creates an empty process, and {@code Body} fills it. {@code Notifications}
 * delivers its system calls to the runtime. {@code KernelProbe} finds out whether this kernel can do all that.
 *
 * <p>An instance belongs to one thread, unless its class comment allows more.
 */
@NullMarked
package org.fulcrum.runtime.linux.body;

import org.jspecify.annotations.NullMarked;
