/**
 * Bodies that this node hosts for other home nodes. Each body has three threads. The notification loop takes system
 * calls from the body and sends them to the home node. The stream reader receives results and commands from the home
 * node. The tracer waits for stops of the body's threads. A forwarded call passes only through the kernel's queues and
 * the stream: the runtime adds no queue of its own.
 */
@NullMarked
package org.fulcrum.runtime.guest;

import org.jspecify.annotations.NullMarked;
