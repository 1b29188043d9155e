/**
 * Deputies of processes that were started on this node and now run on a host. A deputy is the original kernel process.
 * Its threads are mirrors, which wait for forwarded calls. Each deputy has one
 * {@link org.fulcrum.runtime.home.DeputyLoop}, a thread that takes forwarded calls from the host's stream, executes
 * them and sends the results. There is no queue between the stream and the execution.
 *
 * <p>A call is executed in one of two ways. If the call does not block, it is <em>borrowed</em>: the runtime executes
 * it on a copy of the deputy's descriptor. Otherwise, the <em>mirror</em> of the calling thread executes the call. A
 * mirror can block without delaying other threads.
 *
 * <p>Signals that arrive at the deputy are relayed to the body. The exceptions are signals that a signalfd of the
 * process reads ({@link org.fulcrum.runtime.home.SignalfdSignals}). These signals stay at the deputy, where mirrors
 * read them.
 */
@NullMarked
package org.fulcrum.runtime.home;

import org.jspecify.annotations.NullMarked;
