/**
 * Stores and resumes the parts of a job together. Under Slurm, the handover does this instead. A transfer runs on the
 * caller's thread, and a repair on the controller's workers.
 */
@NullMarked
package org.fulcrum.runtime.lifecycle.parts;

import org.jspecify.annotations.NullMarked;
