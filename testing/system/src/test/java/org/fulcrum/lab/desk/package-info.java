/**
 * Tests that use the console of a lab with mouse and keyboard. A console must run in the network of the lab, but the
 * JVM of the tests does not. So {@code ConsoleAtDesk} starts a second JVM there, in which {@code ConsoleRobot} opens
 * the console. The robot reads one command per line from standard input, and answers each command with one line.
 */
@NullMarked
package org.fulcrum.lab.desk;

import org.jspecify.annotations.NullMarked;
