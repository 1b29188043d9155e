/** The interfaces through which the steps of a job reach processes, storage and other nodes. */
@NullMarked
package org.fulcrum.runtime.lifecycle.ports;

import org.jspecify.annotations.NullMarked;
