/**
 * Lets the JDK's TLS use OpenSSL's libcrypto for AES-GCM and ECDSA. Nodes run without the C2 compiler, and only C2 uses
 * the CPU's instructions for these algorithms. The handshake and all checks of certificates remain the JDK's. After the
 * handshake, streams use {@code GcmContext} directly.
 */
@NullMarked
package org.fulcrum.runtime.linux.crypto;

import org.jspecify.annotations.NullMarked;
