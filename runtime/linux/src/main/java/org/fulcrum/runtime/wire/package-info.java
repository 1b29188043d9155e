/**
 * The streams between nodes for migrations and forwarded calls: the stream port, its tokens, and the encoding of the
 * frames (runtime/cluster/protocols.md). {@code Frames} lists all types and fields. All classes are thread-safe unless
 * their documentation says otherwise.
 */
@NullMarked
package org.fulcrum.runtime.wire;

import org.jspecify.annotations.NullMarked;
