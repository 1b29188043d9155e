/**
 * Finds out what a job holds, and what keeps the job from moving. Nothing here changes what the job sees.
 * {@link JobExaminer} is the entry; its objects belong to one thread.
 */
@NullMarked
package org.fulcrum.runtime.job.examination;

import org.jspecify.annotations.NullMarked;
