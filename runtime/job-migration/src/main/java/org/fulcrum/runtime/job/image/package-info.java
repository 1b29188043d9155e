/** The format of a frozen job (runtime/job-migration/job-images.md). Nothing here knows where an image goes. */
@NullMarked
package org.fulcrum.runtime.job.image;

import org.jspecify.annotations.NullMarked;
