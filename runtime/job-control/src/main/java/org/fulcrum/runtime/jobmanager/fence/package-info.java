/**
 * Switches off the nodes on which protected jobs have lost their leases. The thread that lists the checkpoint directory
 * calls {@code Fencing}. Each run of {@code fence.command} has a thread of its own.
 */
@NullMarked
package org.fulcrum.runtime.jobmanager.fence;

import org.jspecify.annotations.NullMarked;
