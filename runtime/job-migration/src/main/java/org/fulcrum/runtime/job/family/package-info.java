/** The processes of a job: their places among each other, their settings, and the checks of their rights. */
@NullMarked
package org.fulcrum.runtime.job.family;

import org.jspecify.annotations.NullMarked;
