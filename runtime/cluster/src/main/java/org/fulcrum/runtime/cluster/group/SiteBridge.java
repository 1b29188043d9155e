package org.fulcrum.runtime.cluster.group;

import org.jgroups.JChannel;
import org.jgroups.protocols.relay.config.RelayConfig;

/**
 * Connects a gateway to the group of all sites' gateways. Each time a member becomes the gateway of its site, a new
 * channel is created.
 */
final class SiteBridge extends RelayConfig.BridgeConfig {
    /** Name of the group of all gateways. */
    static final String NAME = "fulcrum-sites";

    private final GroupSettings settings;

    /** Creates the bridge of a gateway with the given settings. */
    SiteBridge(GroupSettings settings) {
        super(NAME);
        this.settings = settings;
    }

    @Override
    public JChannel createChannel() throws Exception {
        return GroupStack.channelWithoutRelay(settings);
    }
}
