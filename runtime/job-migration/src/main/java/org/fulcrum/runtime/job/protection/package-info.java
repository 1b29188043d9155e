/**
 * The guards of protected jobs, and the rollback of their files (docs/engineers/checkpoints.md).
 * {@link org.fulcrum.runtime.job.protection.Guards} is thread-safe; all other objects are used by one thread.
 */
@NullMarked
package org.fulcrum.runtime.job.protection;

import org.jspecify.annotations.NullMarked;
