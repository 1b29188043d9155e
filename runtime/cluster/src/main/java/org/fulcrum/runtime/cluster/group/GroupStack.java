package org.fulcrum.runtime.cluster.group;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Collectors;
import org.fulcrum.runtime.cluster.codec.WireCodec;
import org.fulcrum.runtime.cluster.message.Seed;
import org.jgroups.JChannel;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.relay.RELAY3;
import org.jgroups.protocols.relay.SiteUUID;
import org.jgroups.protocols.relay.config.RelayConfig;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;

/**
 * Creates JGroups channels with their protocol stack. The transport is TCP with {@link GroupSockets}. A member is
 * suspected to have failed if its connection breaks or if it is silent for 8 s. It then has 1 s for a new handshake and
 * an answer.
 *
 * <p>The stack does not contain JGroups' flow control protocols UFC and MFC, because a channel with them loops forever
 * after a reconnect. The stack also does not contain FD_SOCK2, because this protocol for failure detection opens a
 * second port without encryption. The diagnostic port is switched off.
 *
 * <p>If two members connect to each other at once, JGroups drops one connection with its messages. So a joining member
 * asks its seeds three times. A message longer than {@link #MAX_FRAME_BYTES} closes the connection on which it arrives.
 */
final class GroupStack {
    /** Max size of a frame from a peer, in bytes. A frame has one or more fragments and JGroups' headers. */
    static final int MAX_FRAME_BYTES = 256 * 1024;

    /**
     * Size above which JGroups splits a message into fragments, in bytes. No control message is that long, so none is
     * split. If one fragment of a split message was lost, the whole message would be lost.
     */
    private static final int FRAGMENT_BYTES = WireCodec.MAX_BYTES + 2048;

    /**
     * Max total size of messages that JGroups sends together, in bytes. JGroups needs space for at least one fragment
     * and its headers.
     */
    private static final int BUNDLE_BYTES = FRAGMENT_BYTES + 2048;

    private GroupStack() {}

    /** Creates the channel of a member. If there are other sites, the channel's stack contains the relay to them. */
    static JChannel channel(GroupSettings settings) throws Exception {
        JChannel channel = channelWithoutRelay(settings);
        if (settings.relayUnknown()) {
            // Members with the relay protocol RELAY3 do not answer members whose address has no site. Members without
            // RELAY3 accept addresses with a site, too.
            channel.addAddressGenerator(
                    () -> new SiteUUID(ConsoleAddress.create(), settings.name(), settings.cluster()));
        } else if (settings.relay().isPresent()) {
            // JGroups takes the address of the first generator, and adds the flags of RELAY3's generator.
            channel.addAddressGenerator(() -> new SiteUUID(NodeAddress.create(), settings.name(), settings.cluster()));
        } else {
            channel.addAddressGenerator(NodeAddress::create);
        }
        if (settings.relay().isEmpty()) {
            return channel;
        }
        RELAY3 relay = relay(settings);
        // RELAY3 must be below UNICAST3, which makes messages between sites reliable.
        insertAbove(channel, NAKACK2.class, relay);
        return channel;
    }

    /** Creates the relay to other sites. The first gateway candidate in the group's view becomes the gateway. */
    private static RELAY3 relay(GroupSettings settings) {
        RelayConfig.SiteConfig siteConfig = new RelayConfig.SiteConfig(settings.cluster());
        settings.gatewayGroup().map(SiteBridge::new).ifPresent(siteConfig::addBridge);
        RELAY3 relay = new SiteRelay();
        relay.setSite(settings.cluster());
        relay.setMaxSiteMasters(1);
        relay.canBecomeSiteMaster(settings.gatewayGroup().isPresent());
        relay.asyncRelayCreation(true);
        relay.addSite(settings.cluster(), siteConfig);
        return relay;
    }

    /** Creates a channel without a relay. The gateways of all sites use such a channel to talk to each other. */
    static JChannel channelWithoutRelay(GroupSettings settings) throws Exception {
        JavaObjectFilter.install();
        byte[] xml = xml(settings).getBytes(StandardCharsets.UTF_8);
        JChannel channel = new JChannel(new ByteArrayInputStream(xml))
                .name(settings.name())
                .setDiscardOwnMessages(true);
        Optional<GroupTls> tls =
                settings.credentials().enabled() ? Optional.of(GroupTls.install(channel, settings)) : Optional.empty();
        GroupContacts contacts = new GroupContacts();
        channel.getProtocolStack().getTransport().setSocketFactory(new GroupSockets(tls, contacts::mayBeSilent));
        insertAbove(channel, TCPPING.class, new GroupMerge(contacts::watchersInCharge));
        insertAbove(channel, GroupMerge.class, new MergeCheck(System::nanoTime));
        insertAbove(channel, MergeCheck.class, contacts);
        return channel;
    }

    private static void insertAbove(JChannel channel, Class<? extends Protocol> lower, Protocol added)
            throws Exception {
        added.setProtocolStack(channel.getProtocolStack());
        channel.getProtocolStack().insertProtocol(added, ProtocolStack.Position.ABOVE, lower);
        added.init();
    }

    static String xml(GroupSettings s) {
        String seeds = s.seeds().stream().map(Seed::toString).collect(Collectors.joining(","));
        String initialHosts = seeds.isEmpty() ? s.bindAddress() + "[" + Math.max(1, s.port()) + "]" : seeds;
        return """
            <config xmlns="urn:org:jgroups">
              <TCP bind_addr="%s" bind_port="%d" port_range="0" tcp_nodelay="true" max_length="%d"
                   sock_conn_timeout="300ms" peer_addr_read_timeout="2s" bundler_type="transfer-queue"
                   bundler.max_size="%d" buffered_input_stream_size="%d" buffered_output_stream_size="65536"
                   enable_suspect_events="true" use_virtual_threads="false" diag.enabled="false"
                   thread_pool.min_threads="0" thread_pool.max_threads="64"/>
              <TCPPING initial_hosts="%s" port_range="0" async_discovery="true" num_discovery_runs="3"/>
              <VERIFY_SUSPECT2 timeout="1s"/>
              <pbcast.NAKACK2 use_mcast_xmit="false" xmit_interval="2s"/>
              <UNICAST3 xmit_interval="500ms"/>
              <pbcast.STABLE desired_avg_gossip="50s" max_bytes="4M"/>
              <pbcast.GMS print_local_addr="false" join_timeout="3s"/>
              <FRAG4 frag_size="%d"/>
            </config>
            """.formatted(
                        escape(s.bindAddress()),
                        s.port(),
                        MAX_FRAME_BYTES,
                        BUNDLE_BYTES,
                        // GroupSocket must see each read. TLS has a buffer of its own.
                        s.credentials().enabled() ? 0 : 8192,
                        escape(initialHosts),
                        FRAGMENT_BYTES);
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
    }
}
