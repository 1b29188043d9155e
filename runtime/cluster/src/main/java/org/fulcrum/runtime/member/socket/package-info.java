/**
 * The two sides of the local socket.
 *
 * <p>A request is one line of JSON, {@code {"verb":…}}. The answer is one line with {@code "ok"}. Lines with
 * {@code "progress"} may come before the answer.
 *
 * <p>The server has one thread that accepts callers, and one platform thread per connection. Virtual threads are not
 * used, because system calls through JNA would pin them. The server accepts at most 64 connections per user (128 for
 * root), and lines of at most 64 KiB. A caller is disconnected if a read or write takes longer than 10 s. An invalid
 * request is answered with an error and logged in one line.
 */
@NullMarked
package org.fulcrum.runtime.member.socket;

import org.jspecify.annotations.NullMarked;
