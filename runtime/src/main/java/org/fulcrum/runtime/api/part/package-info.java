/** Orders for all parts of a job, which the command and the console share. */
@NullMarked
package org.fulcrum.runtime.api.part;

import org.jspecify.annotations.NullMarked;
