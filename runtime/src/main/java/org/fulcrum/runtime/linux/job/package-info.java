/**
 * Freezes the processes of a job, and builds them again at a new home. The objects of one move belong to its thread.
 */
@NullMarked
package org.fulcrum.runtime.linux.job;

import org.jspecify.annotations.NullMarked;
