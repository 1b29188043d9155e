/**
 * Network namespaces: their devices, routes and packet filters, and the states of their TCP connections. Only IPv4. All
 * calls need CAP_NET_ADMIN. The classes are thread-safe, unless they state otherwise.
 */
@NullMarked
package org.fulcrum.runtime.linux.network;

import org.jspecify.annotations.NullMarked;
