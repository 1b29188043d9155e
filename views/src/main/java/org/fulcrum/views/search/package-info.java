/**
 * The search across nodes, users and programs. {@code Search} finds the matches on a background thread and does not use
 * JavaFX. {@link org.fulcrum.views.search.SearchLayer} shows them, and must be used on the JavaFX thread.
 */
@NullMarked
package org.fulcrum.views.search;

import org.jspecify.annotations.NullMarked;
