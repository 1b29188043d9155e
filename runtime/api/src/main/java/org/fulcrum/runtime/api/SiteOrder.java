package org.fulcrum.runtime.api;

/** Orders that connect or separate the local site and another site. */
public enum SiteOrder {
    /** Detaches the other site. Guests of both sites return home, and no process may move between the sites. */
    DETACH,
    /** Attaches the other site: processes may move between the sites again. */
    ATTACH
}
