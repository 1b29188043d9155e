package org.fulcrum.runtime.cluster.group;

import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/** The failure detection of the group, with the {@link Watchers} of a large group. Thread-safe. */
final class GroupContacts extends FD_ALL3 {
    /** After this silence of all watchers, a member exchanges heartbeats with everybody. */
    private static final Duration WATCHER_TIMEOUT = Duration.ofSeconds(5);

    private final Map<Address, Long> heardNanos = new ConcurrentHashMap<>();
    private volatile Layout layout = new Layout(Set.of(), List.of(), 0);
    private volatile Set<InetAddress> quietHosts = Set.of();
    private volatile long quietNanos;
    private volatile @Nullable Layout layoutOfQuietHosts;

    private record Layout(Set<Address> members, List<Address> watchers, long sinceNanos) {}

    GroupContacts() {
        id = ClassConfigurator.getProtocolId(FD_ALL3.class); // the number of the headers on the wire
        timeout = 8_000;
        interval = 2_000;
    }

    @Override
    protected void handleViewChange(View view) {
        layout = new Layout(Set.copyOf(view.getMembers()), Watchers.of(view.getMembers()), System.nanoTime());
        heardNanos.keySet().retainAll(layout.members);
        super.handleViewChange(view);
    }

    /** JGroups sets {@code isOnlyInView} for the members of a new view, which need not have sent anything. */
    @Override
    protected void update(@Nullable Address sender, boolean isHeartbeat, boolean isOnlyInView) {
        super.update(sender, isHeartbeat, isOnlyInView);
        if (sender != null && !isOnlyInView && layout.members.contains(sender)) {
            heardNanos.put(sender, System.nanoTime());
        }
    }

    /** Returns whether this member exchanges heartbeats only with the watchers. */
    boolean reliesOnWatchers() {
        Layout current = layout;
        boolean isNew = System.nanoTime() - current.sinceNanos < WATCHER_TIMEOUT.toNanos();
        return Watchers.serve(current.watchers, local_addr, watcher -> isNew || hasHeard(watcher, WATCHER_TIMEOUT));
    }

    /** The timeout of a member begins only when this member watches it. */
    @Override
    protected <T> boolean needsToBeSuspected(Address member, T heartbeats) {
        if (!layout.watchers.contains(member) && reliesOnWatchers()) {
            super.update(member, false, false);
        }
        return super.needsToBeSuspected(member, heartbeats);
    }

    @Override
    protected void startHeartbeatSender() {
        lock.lock();
        try {
            if (!isHeartbeatSenderRunning()) {
                heartbeat_sender =
                        timer.scheduleWithFixedDelay(this::sendHeartbeats, 0, interval, TimeUnit.MILLISECONDS, false);
            }
        } finally {
            lock.unlock();
        }
    }

    private void sendHeartbeats() {
        Layout current = layout;
        if (reliesOnWatchers()) {
            current.watchers.forEach(watcher -> sendHeartbeat(new EmptyMessage(watcher)));
            quietNanos = System.nanoTime();
            if (!current.equals(layoutOfQuietHosts)) {
                findQuietHosts(current);
            }
        } else {
            sendHeartbeat(new EmptyMessage().setFlag(Message.TransientFlag.DONT_LOOPBACK));
        }
    }

    private void sendHeartbeat(Message message) {
        down_prot.down(message.putHeader(id, new HeartbeatHeader()));
    }

    /** The address of a new member may still be unknown. Then the next heartbeat searches again. */
    private void findQuietHosts(Layout current) {
        Map<Address, InetAddress> hosts = new HashMap<>();
        for (Address member : current.members) {
            if (down_prot.down(new Event(Event.GET_PHYSICAL_ADDRESS, member)) instanceof IpAddress address) {
                hosts.put(member, address.getIpAddress());
            }
        }
        Set<InetAddress> quiet = new HashSet<>(hosts.values());
        current.watchers.forEach(watcher -> quiet.remove(hosts.get(watcher)));
        quietHosts = quiet;
        layoutOfQuietHosts = hosts.size() == current.members.size() ? current : null;
    }

    /**
     * Returns whether a connection to a host may be silent, because the member there sends no heartbeats to this one,
     * or only begins to.
     */
    boolean mayBeSilent(InetAddress host) {
        return quietHosts.contains(host) && System.nanoTime() - quietNanos < WATCHER_TIMEOUT.toNanos();
    }

    /**
     * Returns whether a member has sent anything within a time. If it sends no heartbeats to this member, a watcher
     * that has it in the view stands for it.
     */
    boolean isInContact(Address member, Duration time) {
        Layout current = layout;
        return hasHeard(member, time)
                || current.members.contains(member)
                        && !current.watchers.contains(member)
                        && Watchers.serve(current.watchers, local_addr, watcher -> hasHeard(watcher, time));
    }

    private boolean hasHeard(Address member, Duration time) {
        Long nanos = heardNanos.get(member);
        return nanos != null && System.nanoTime() - nanos < time.toNanos();
    }
}
