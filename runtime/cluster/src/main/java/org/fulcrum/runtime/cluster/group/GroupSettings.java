package org.fulcrum.runtime.cluster.group;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.security.Credentials;

/**
 * Settings with which a member joins the cluster.
 *
 * @param name name of the member, unique in the cluster
 * @param cluster name of the cluster; if there are other sites, also the name of this site
 * @param bindAddress IP address of this member
 * @param port group port of this member; 0 selects a free port
 * @param seeds members through which this member joins; empty to found a cluster
 * @param credentials certificate of this member, and the CAs that it trusts
 * @param relay settings of the relay to other sites; empty if there are no other sites
 * @param relayUnknown whether the member does not know if the cluster has a relay to other sites; true for a console
 * @param formerMembers stores the members for the next start; empty for a member that stores nothing
 */
public record GroupSettings(
        String name,
        String cluster,
        String bindAddress,
        int port,
        List<Seed> seeds,
        Credentials credentials,
        Optional<RelaySettings> relay,
        boolean relayUnknown,
        Optional<FormerMembers> formerMembers) {
    /** Copies the seeds. */
    public GroupSettings {
        seeds = List.copyOf(seeds);
    }

    /**
     * Returns these settings with former members as further seeds. If some of them listen, the others are omitted,
     * because each attempt to reach a machine that is switched off delays other messages.
     */
    GroupSettings withFormerMembers() {
        List<Seed> former = formerMembers.map(FormerMembers::read).orElse(List.of());
        if (seeds.containsAll(former)) {
            return this;
        }
        List<Seed> listening = JoinOrder.listening(former);
        List<Seed> all = Stream.concat(
                        seeds.isEmpty() ? Stream.of(new Seed(bindAddress, port)) : seeds.stream(),
                        (listening.isEmpty() ? former : listening).stream())
                .distinct()
                .toList();
        return new GroupSettings(
                name, cluster, bindAddress, port, all, credentials, relay, relayUnknown, formerMembers);
    }

    /**
     * Returns these settings with a free port if the port is 0. JGroups needs a fixed port when its seeds are a fixed
     * list.
     */
    GroupSettings withFixedPort() throws IOException {
        if (port != 0) {
            return this;
        }
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getByName(bindAddress))) {
            return new GroupSettings(
                    name,
                    cluster,
                    bindAddress,
                    free.getLocalPort(),
                    seeds,
                    credentials,
                    relay,
                    relayUnknown,
                    formerMembers);
        }
    }

    /**
     * Returns the settings with which this member joins the group of all sites' gateways; empty if the member is not a
     * gateway candidate.
     */
    Optional<GroupSettings> gatewayGroup() {
        return relay.filter(RelaySettings::gatewayCandidate)
                .map(g -> new GroupSettings(
                        name,
                        SiteBridge.NAME,
                        bindAddress,
                        g.port(),
                        g.gateways(),
                        credentials,
                        Optional.empty(),
                        false,
                        Optional.empty()));
    }
}
