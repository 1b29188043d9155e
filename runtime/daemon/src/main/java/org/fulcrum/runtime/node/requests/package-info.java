/**
 * Handles the requests at the local socket: those of the command line, of launchers, and of programs that ask for moves
 * themselves. Each request is one line of JSON (runtime/cluster/protocols.md, "The local socket"). Each connection has
 * a thread of its own.
 *
 * <p>The launcher sends {@code register} with its {@code pid} and these optional fields:
 *
 * <pre>
 * auto           false: exclude the process from load balancing
 * others         true: allow migration to other sites
 * best           true: migrate to the best node at once
 * name           the name of the job
 * nodes          a list or number of nodes, for a multi-node job
 * home           best: the node chooses; here: stay; chosen: another node has chosen this one. Default: run.home
 * cpu            portable or native: the CPU features that the program may use
 * numpy          the program's NumPy version, as 100 * major + minor
 * protect        the checkpoint interval, such as 10m
 * protectExcept  absolute paths that a rollback skips, each in hex digits, separated by commas
 * </pre>
 *
 * <p>The answer's {@code environment} lists variables for the launcher to set, without quotes or backslashes. The
 * launcher prints {@code notice}. If the answer has a {@code ticket}, the launcher is not registered, and must start
 * the program on another node. The launcher waits 20 s for an answer, and retries for 60 s while the node is busy.
 *
 * <p>The answer has {@code protects} if the node accepts {@code protect}, and {@code firstPart} for the first part of a
 * multi-node job.
 */
@NullMarked
package org.fulcrum.runtime.node.requests;

import org.jspecify.annotations.NullMarked;
