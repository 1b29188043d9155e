/** Writes the records of the API in formats for other programs. */
@NullMarked
package org.fulcrum.runtime.api.export;

import org.jspecify.annotations.NullMarked;
