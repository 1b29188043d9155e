/** Leads the requests of people for whole jobs: finds the parts, and sends each part its request. */
@NullMarked
package org.fulcrum.runtime.jobmanager.order;

import org.jspecify.annotations.NullMarked;
