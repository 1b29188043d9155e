/**
 * Starts a node, connects its parts, and answers the requests of commands and consoles. The JVM starts the class
 * {@code Launch}, which calls {@code Main}. {@code Launch} runs on the main thread before any other thread exists.
 */
@NullMarked
package org.fulcrum.runtime.node;

import org.jspecify.annotations.NullMarked;
