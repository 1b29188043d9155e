/**
 * The basic services of a node or a console: configuration, membership, reports, access control and the local socket.
 */
@NullMarked
package org.fulcrum.runtime.member;

import org.jspecify.annotations.NullMarked;
