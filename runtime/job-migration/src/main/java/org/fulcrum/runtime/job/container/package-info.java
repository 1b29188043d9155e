/** Processes of a job with their own user and mount namespaces. */
@NullMarked
package org.fulcrum.runtime.job.container;

import org.jspecify.annotations.NullMarked;
