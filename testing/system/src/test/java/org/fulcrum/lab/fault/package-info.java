/**
 * Tests that cause faults in a lab on purpose. Each fault must be reported with exactly one typed reason, and the
 * program must continue to run.
 */
@NullMarked
package org.fulcrum.lab.fault;

import org.jspecify.annotations.NullMarked;
