/** Stores and resumes the parts of a job together. Under Slurm, the handover does this instead. */
@NullMarked
package org.fulcrum.runtime.lifecycle.parts;

import org.jspecify.annotations.NullMarked;
