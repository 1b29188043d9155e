/**
 * Rolling reboots (docs/administrators/reboot.md). The node that has taken the order leads: {@code RebootSteps}
 * decides, and {@code RebootLeader} sends the requests. {@code SharedPlan} keeps the copies of the plan equal. On each
 * node, {@code RebootHost} runs that node's own programs.
 */
@NullMarked
package org.fulcrum.runtime.reboot;

import org.jspecify.annotations.NullMarked;
