/**
 * Tables and lists whose rows stay in place while their content changes.
 *
 * <p>All classes must be used on the JavaFX thread.
 */
@NullMarked
package org.fulcrum.views.kit.table;

import org.jspecify.annotations.NullMarked;
