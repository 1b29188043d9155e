package org.fulcrum.runtime.cluster.group;

import java.io.IOException;
import java.net.BindException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.fulcrum.runtime.cluster.codec.GossipCodec;
import org.fulcrum.runtime.cluster.codec.WireCodec;
import org.fulcrum.runtime.cluster.codec.WireException;
import org.fulcrum.runtime.cluster.message.AddressedEntry;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.RateLimit;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.log.LogEvent;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Event;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.relay.RELAY3;
import org.jgroups.protocols.relay.SiteMaster;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's connection to the JGroups group. Encodes and sends messages, and decodes received ones. Thread-safe. A
 * closed group cannot be opened again.
 */
public final class Group implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Group.class);

    /**
     * Max time to wait for the answer of a seed that listens, in milliseconds. After that, this member founds its own
     * group. Merging the two groups takes up to 30 s, so a busy seed gets more time than the default of
     * {@link GroupStack}.
     */
    private static final long SEED_ANSWER_MILLIS = 5_000;

    /** The same time if no seed listens, in milliseconds. No handshake can be under way then. */
    private static final long NO_SEED_MILLIS = 1_000;

    /** How often this member looks for a free port, if its settings name none. Other programs look for ports, too. */
    private static final int FREE_PORT_ATTEMPTS = 5;

    private final JChannel channel;
    private final WireCodec codec = new WireCodec();
    private final AtomicLong lastWindowNumber = new AtomicLong();
    private final String name;
    private final RateLimit dropLogLimit = new RateLimit(10, 60_000);

    private Group(String name, JChannel channel) {
        this.name = name;
        this.channel = channel;
    }

    /** Joins the group. If no seed answers, founds a new group. */
    public static Group join(GroupSettings configured, Inbox inbox) throws IOException {
        GroupSettings settings = configured.withFormerMembers();
        try {
            boolean groupExists = JoinOrder.await(settings);
            int attempts = settings.port() == 0 ? FREE_PORT_ATTEMPTS : 1;
            while (true) {
                Group group = new Group(settings.name(), GroupStack.channel(settings.withFixedPort()));
                GMS membership = group.channel.getProtocolStack().findProtocol(GMS.class);
                membership.setJoinTimeout(groupExists ? SEED_ANSWER_MILLIS : NO_SEED_MILLIS);
                group.channel.setReceiver(group.receiver(inbox, settings.formerMembers()));
                attempts--;
                if (group.connect(settings.cluster(), attempts > 0)) {
                    return group;
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while joining the cluster", stopped);
        } catch (Exception failed) {
            throw new IOException(
                    "cannot join cluster " + settings.cluster() + " from " + settings.bindAddress() + "["
                            + settings.port() + "]: " + rootMessage(failed),
                    failed);
        }
    }

    /**
     * Connects to the group. If another program has taken the port, returns false if {@code canRetry} is true, and
     * fails otherwise.
     */
    private boolean connect(String cluster, boolean canRetry) throws Exception {
        try {
            channel.connect(cluster);
            return true;
        } catch (Exception failed) {
            channel.close();
            if (canRetry && root(failed) instanceof BindException) {
                return false;
            }
            throw failed;
        }
    }

    private Receiver receiver(Inbox inbox, Optional<FormerMembers> formerMembers) {
        return new Receiver() {
            @Override
            public void receive(Message message) {
                decode(message, inbox);
            }

            @Override
            public void viewAccepted(View view) {
                LOG.info(LogEvent.GROUP_CHANGED, "{} sees {} members: {}", name, view.size(), view.getMembers());
                inbox.viewChanged(Set.copyOf(view.getMembers()));
                // A slow disk must not delay the view.
                formerMembers.ifPresent(store ->
                        Thread.ofPlatform().daemon().name("storing members").start(() -> store.add(otherNodes(view))));
            }
        };
    }

    private List<Seed> otherNodes(View view) {
        List<Seed> nodes = new ArrayList<>();
        for (Address member : view.getMembers()) {
            if (!member.equals(channel.getAddress())
                    && !ConsoleAddress.matches(member)
                    && channel.down(new Event(Event.GET_PHYSICAL_ADDRESS, member)) instanceof IpAddress address) {
                nodes.add(new Seed(address.getIpAddress().getHostAddress(), address.getPort()));
            }
        }
        return nodes;
    }

    private void decode(Message message, Inbox inbox) {
        try {
            if (!message.hasArray()) {
                throw new WireException("the message has no bytes");
            }
            byte[] bytes = message.getArray();
            if (GossipCodec.isGossip(bytes, message.getOffset(), message.getLength())) {
                inbox.gossipReceived(
                        message.getSrc(), GossipCodec.decode(bytes, message.getOffset(), message.getLength()));
            } else {
                inbox.messageReceived(message.getSrc(), codec.decode(bytes, message.getOffset(), message.getLength()));
            }
        } catch (WireException garbage) {
            if (dropLogLimit.allows(System.nanoTime() / 1_000_000)) {
                LOG.warn(
                        LogEvent.MESSAGE_DROPPED,
                        "{} dropped a message from {}: {}",
                        name,
                        message.getSrc(),
                        garbage.getMessage());
            }
        }
    }

    /** Sends a message to several members unreliably. Use this for reports that a newer report soon replaces. */
    public void sendTo(List<Address> members, ControlMessage message) throws WireException {
        byte[] bytes = codec.encode(message);
        for (Address member : members) {
            sendUnreliably(member, bytes);
        }
    }

    /** Sends a gossip window to one member. */
    public void gossip(Address member, List<AddressedEntry> window) throws WireException {
        sendUnreliably(member, GossipCodec.encode(lastWindowNumber.incrementAndGet(), window));
    }

    /** Sends a gossip window to the gateway of another site. */
    public void gossipToSite(String site, List<AddressedEntry> window) throws WireException {
        sendUnreliably(new SiteMaster(site), GossipCodec.encode(lastWindowNumber.incrementAndGet(), window));
    }

    /** Returns whether this member is the gateway of its site: the member that connects the site to other sites. */
    public boolean isGateway() {
        RELAY3 relay = channel.getProtocolStack().findProtocol(RELAY3.class);
        return relay != null && relay.isSiteMaster();
    }

    /** Returns the sites that this member can reach as the gateway; empty if this member is not the gateway. */
    public List<String> reachableSites() {
        RELAY3 relay = channel.getProtocolStack().findProtocol(RELAY3.class);
        List<String> sites = relay == null ? null : relay.getCurrentSites();
        return sites == null ? List.of() : List.copyOf(sites);
    }

    /**
     * Sends bytes without reliability. JGroups does not number, store, acknowledge or resend the message. The message
     * also does not wait for earlier messages.
     */
    private void sendUnreliably(Address member, byte[] bytes) throws WireException {
        send(new BytesMessage(member, bytes).setFlag(Message.Flag.OOB, Message.Flag.NO_RELIABILITY));
    }

    /** Sends bytes that JGroups repeats until they arrive. */
    public void sendReliably(Address member, byte[] bytes) throws WireException {
        send(new BytesMessage(member, bytes));
    }

    private void send(Message message) throws WireException {
        try {
            channel.send(message);
        } catch (Exception notSent) {
            throw new WireException("not sent: " + rootMessage(notSent), notSent);
        }
    }

    /** Returns at most {@code maxMembers} randomly chosen members of the group's view, without this member. */
    public List<Address> others(int maxMembers) {
        View view = channel.getView();
        List<Address> others = new ArrayList<>(view == null ? List.of() : view.getMembers());
        others.remove(channel.getAddress());
        Collections.shuffle(others);
        return List.copyOf(others.subList(0, Math.min(maxMembers, others.size())));
    }

    /** Returns whether a member has given a sign of life within a time. Each member does so every 2 s. */
    public boolean isInContact(Address member, Duration time) {
        GroupContacts contacts = channel.getProtocolStack().findProtocol(GroupContacts.class);
        return contacts.isInContact(member, time);
    }

    /** Returns this member's address in the group. */
    public UUID uuid() throws WireException {
        if (channel.getAddress() instanceof UUID self) {
            return self;
        }
        throw new WireException("this member is not in the group");
    }

    /**
     * Returns the number of members in the group's current view, including this member. The view can be wrong: a member
     * that is missing from it may still be running.
     */
    public int size() {
        View view = channel.getView();
        return view == null ? 0 : view.size();
    }

    /** Returns this member's group address as {@code host:port}; empty if the address is unknown. */
    public String groupAddress() {
        Object physical = channel.down(new Event(Event.GET_PHYSICAL_ADDRESS, channel.getAddress()));
        return physical instanceof PhysicalAddress known ? known.printIpAddress() : "";
    }

    @Override
    public void close() {
        channel.close();
    }

    private static Throwable root(Throwable failed) {
        Throwable root = failed;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }

    private static String rootMessage(Throwable failed) {
        Throwable root = root(failed);
        return root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage();
    }
}
