/**
 * Agents: small processes that execute system calls for the runtime, with other rights or in other namespaces. An agent
 * and the objects that use it belong to one thread at a time.
 */
@NullMarked
package org.fulcrum.runtime.linux.agent;

import org.jspecify.annotations.NullMarked;
