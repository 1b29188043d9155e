/**
 * Measures this node and its processes: CPU time, demand, memory, cgroups, and the speed of a CPU. The heartbeat reads
 * these figures once per second.
 */
@NullMarked
package org.fulcrum.runtime.linux.measure;

import org.jspecify.annotations.NullMarked;
