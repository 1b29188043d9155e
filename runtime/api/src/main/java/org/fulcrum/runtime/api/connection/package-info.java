/** How a console reaches a cluster, and the connection that it gets. */
@NullMarked
package org.fulcrum.runtime.api.connection;

import org.jspecify.annotations.NullMarked;
