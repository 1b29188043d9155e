/** Images in the checkpoint directory: their files, their seal and their lease (docs/engineers/job-images.md). */
@NullMarked
package org.fulcrum.runtime.job.store;

import org.jspecify.annotations.NullMarked;
