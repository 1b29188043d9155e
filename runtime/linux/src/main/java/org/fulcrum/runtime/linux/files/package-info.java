/**
 * Files that programs use: their kinds and hashes, leases and watches on them, and access with the rights of a user.
 *
 * <p>An instance belongs to one thread, unless its class comment allows more.
 */
@NullMarked
package org.fulcrum.runtime.linux.files;

import org.jspecify.annotations.NullMarked;
