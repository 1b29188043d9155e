/**
 * Questions and orders for one node. They do not use the group, but a connection whose certificate identifies the
 * caller ({@code NodeRequests}, {@code RequestServer}). A question has a number, and its answer carries the same
 * number. An order to move a process gets two answers: "accepted" at once, and the result when the move has ended.
 *
 * <p>Each question is answered on its own virtual thread, at most 256 at a time.
 */
@NullMarked
package org.fulcrum.runtime.cluster.request;

import org.jspecify.annotations.NullMarked;
