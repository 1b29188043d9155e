/**
 * Measures a node and its processes, and builds the node's reports for other members.
 * {@link org.fulcrum.runtime.member.report.ReportAssembly} creates a report at each heartbeat.
 */
@NullMarked
package org.fulcrum.runtime.member.report;

import org.jspecify.annotations.NullMarked;
