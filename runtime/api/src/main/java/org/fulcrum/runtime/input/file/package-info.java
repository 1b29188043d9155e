/** Reads text files as editors save them, with errors that name the file and the line. All classes are thread-safe. */
@NullMarked
package org.fulcrum.runtime.input.file;

import org.jspecify.annotations.NullMarked;
