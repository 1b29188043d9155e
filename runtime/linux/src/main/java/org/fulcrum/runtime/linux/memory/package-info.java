/**
 * Rebuilds the mappings of a stopped process, and transfers its pages.
 *
 * <p>Unless a class comment says otherwise, only the tracer thread of the process may use an instance.
 */
@NullMarked
package org.fulcrum.runtime.linux.memory;

import org.jspecify.annotations.NullMarked;
