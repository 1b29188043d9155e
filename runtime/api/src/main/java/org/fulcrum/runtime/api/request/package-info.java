/**
 * The requests that commands, consoles and nodes send. Each request is declared once, and every transport carries it
 * unchanged.
 *
 * <p>The names of the records and of their fields are a wire format, so they never change. A node refuses a request
 * that sets a field which the node does not know.
 */
@NullMarked
package org.fulcrum.runtime.api.request;

import org.jspecify.annotations.NullMarked;
