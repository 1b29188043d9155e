/**
 * Permissions and the audit log of a node. {@link org.fulcrum.runtime.member.access.NodeAccess} checks each request
 * where it arrives and again where it is carried out, and writes it to the
 * {@link org.fulcrum.runtime.member.access.AuditLog} of both nodes.
 *
 * <p>Threads: all classes are thread-safe.
 */
@NullMarked
package org.fulcrum.runtime.member.access;

import org.jspecify.annotations.NullMarked;
