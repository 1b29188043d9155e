/**
 * Runs the tests of {@code ./fulcrum test}, after Maven has built them. Maven would test one module after the other,
 * and could not continue an interrupted run.
 *
 * <p>{@link org.fulcrum.runner.TestRunner} takes classes from one queue and sends them to workers. A worker is a JVM
 * with the class path of one module, in which {@link org.fulcrum.runner.WorkerMain} calls JUnit.
 */
@NullMarked
package org.fulcrum.runner;

import org.jspecify.annotations.NullMarked;
