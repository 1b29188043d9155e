/**
 * Leads the requests of people for whole jobs: finds the parts, and sends each part its request. An order waits for its
 * parts on the caller's thread.
 */
@NullMarked
package org.fulcrum.runtime.jobmanager.order;

import org.jspecify.annotations.NullMarked;
