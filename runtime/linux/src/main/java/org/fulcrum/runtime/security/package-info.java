/**
 * Keys, certificates and roles. {@link org.fulcrum.runtime.security.SecuritySettings} names the files from which a
 * member gets its {@link org.fulcrum.runtime.security.Credentials}. Every TLS connection is made with these
 * credentials, and yields the {@link org.fulcrum.runtime.security.Identity} of the peer.
 * {@link org.fulcrum.runtime.security.RoleResolver} turns an identity or a local user into a
 * {@link org.fulcrum.runtime.security.Caller}, whose role decides what a request may do.
 *
 * <p>All cryptography uses the JDK's interfaces; {@code linux.crypto} lets OpenSSL compute a part of it. Bouncy Castle
 * only encodes certificates and reads PEM files.
 *
 * <p>Threads: all classes are thread-safe.
 */
@NullMarked
package org.fulcrum.runtime.security;

import org.jspecify.annotations.NullMarked;
