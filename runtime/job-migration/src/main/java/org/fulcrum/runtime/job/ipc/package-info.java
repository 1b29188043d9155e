/** The System V objects of a job. Each kind has one class with its record, its reading and its rebuilding. */
@NullMarked
package org.fulcrum.runtime.job.ipc;

import org.jspecify.annotations.NullMarked;
