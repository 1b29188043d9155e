/**
 * Screen with the events of the last 24 hours, with filters and exports.
 *
 * <p>{@link org.fulcrum.views.events.EventLog} fetches the events, and {@link org.fulcrum.views.events.EventFilter}
 * selects among them. Both do not use JavaFX. Filtering and writing files run off the JavaFX thread.
 */
@NullMarked
package org.fulcrum.views.events;

import org.jspecify.annotations.NullMarked;
