/**
 * Writes a frozen job to an image, and builds a job from an image. Knows no connection, no commit and no batch system.
 */
@NullMarked
package org.fulcrum.runtime.job.copy;

import org.jspecify.annotations.NullMarked;
