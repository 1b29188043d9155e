package org.fulcrum.views.map.model;

/** Commands in the menu of another site's lane on the map. */
public interface SiteCommands {
    /**
     * Opens the pane that explains what detaching a site means, and asks for confirmation. For a detached site, the
     * pane shows the progress.
     */
    void detach(String site);

    /** Orders that a site is attached again, so that processes can move to and from that site. */
    void attach(String site);
}
