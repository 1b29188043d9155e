/**
 * The checks of {@code fulcrum doctor}. They run in the command's own process, and ask other nodes with the key of the
 * local node. So they also work if the local node is not running or has not joined.
 */
@NullMarked
package org.fulcrum.runtime.cli.doctor;

import org.jspecify.annotations.NullMarked;
