package org.fulcrum.runtime.cluster.group;

import java.util.List;
import org.fulcrum.runtime.cluster.message.Seed;

/**
 * A member's settings for the relay to other sites. Each site has one gateway, and the gateways of all sites form a
 * separate group.
 *
 * @param gatewayCandidate whether this member may become the gateway of its site
 * @param port this member's port in the group of gateways
 * @param gateways the gateway candidates of all sites; a new gateway joins the group through them
 */
public record RelaySettings(boolean gatewayCandidate, int port, List<Seed> gateways) {
    /** Default port of the group of gateways. */
    public static final int DEFAULT_PORT = 7802;

    /** Copies the list of gateways. */
    public RelaySettings {
        gateways = List.copyOf(gateways);
    }
}
