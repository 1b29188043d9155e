/** The processes that connect a job with its caller: the stub and the pumps. */
@NullMarked
package org.fulcrum.runtime.job.caller;

import org.jspecify.annotations.NullMarked;
