/**
 * Stores and answers what has happened: events, deaths of nodes, and history. Each node stores its own events and all
 * losses. Three nodes of a site, its archivists, also store copies of all events and the history, and notice deaths.
 * One thread per node writes the files, so a slow disk delays no heartbeat and no move. docs/administrators/events.md
 * has the rules.
 */
@NullMarked
package org.fulcrum.runtime.archive;

import org.jspecify.annotations.NullMarked;
