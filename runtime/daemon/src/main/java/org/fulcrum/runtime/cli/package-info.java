/**
 * The command line, with one class per verb. Most verbs send a request to the local node through its socket. They print
 * tables for people or JSON for scripts. Everything here runs on the main thread.
 *
 * <p>Exit statuses: 0 for success, 1 for a refused or rolled-back command, 2 for a wrong syntax, and 3 if only some of
 * several targets succeed. The exit status is 69 if no local node runs, and 78 for a wrong configuration. The reason is
 * on standard error.
 */
@NullMarked
package org.fulcrum.runtime.cli;

import org.jspecify.annotations.NullMarked;
