/**
 * Images in the checkpoint directory: their files, their seal and their lease (runtime/job-migration/job-images.md).
 */
@NullMarked
package org.fulcrum.runtime.job.store;

import org.jspecify.annotations.NullMarked;
