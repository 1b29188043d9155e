/**
 * Finds out what a job holds, and what keeps the job from moving. Nothing here changes the job. {@link JobInventory} is
 * the entry; its objects belong to one thread.
 */
@NullMarked
package org.fulcrum.runtime.linux.inventory;

import org.jspecify.annotations.NullMarked;
