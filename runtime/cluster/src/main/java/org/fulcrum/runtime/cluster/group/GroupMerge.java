package org.fulcrum.runtime.cluster.group;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.fulcrum.runtime.cluster.message.RateLimit;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.PhysicalAddress;
import org.jgroups.View;
import org.jgroups.ViewId;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.MERGE3;
import org.jspecify.annotations.Nullable;

/**
 * Finds the parts of a split group. Each member announces its view every 5 to 15 s. JGroups compares the announcements
 * only every 16 s; this protocol lets a coordinator compare them 1 s after it has received another view.
 */
final class GroupMerge extends MERGE3 {
    /** Time for the coordinator of the other part to answer, in milliseconds. */
    private static final long ANSWER_MILLIS = 1_000;

    /** Two coordinators answer each other's announcements. This limit ends that exchange. */
    private final RateLimit checkLimit = new RateLimit(1, 3_000);

    private final Supplier<Optional<List<Address>>> watchersInCharge;

    GroupMerge(Supplier<Optional<List<Address>>> watchersInCharge) {
        this.watchersInCharge = watchersInCharge;
        id = ClassConfigurator.getProtocolId(MERGE3.class); // the number of the headers on the wire
        min_interval = 4_000;
        max_interval = 10_000;
    }

    @Override
    protected synchronized void startInfoSender() {
        if (!isInfoSenderRunning()) {
            info_sender_future = timer.scheduleWithDynamicInterval(
                    new InfoSender() {
                        @Override
                        public void run() {
                            View current = view;
                            if (current != null) {
                                announce(ThreadLocalRandom.current().nextInt(current.size()) == 0);
                            }
                        }
                    },
                    false);
        }
    }

    /**
     * An announcement to all costs three messages per member. So the members that rely on watchers together announce
     * only as often as one. If a member no longer hears the watchers, they may have removed it, so it informs them.
     */
    void announce(boolean hasTurn) {
        Optional<List<Address>> watchers = watchersInCharge.get();
        if (watchers.isEmpty() || hasTurn) {
            sendInfo();
        } else if (Watchers.areSilent(watchers.get())) {
            watchers.get().forEach(watcher -> down_prot.down(new EmptyMessage(watcher).putHeader(id, createInfo())));
        }
    }

    @Override
    protected void addInfo(Address sender, ViewId viewId, @Nullable String name, @Nullable PhysicalAddress address) {
        super.addInfo(sender, viewId, name, address);
        View current = view;
        if (is_coord
                && current != null
                && !current.getViewId().equals(viewId)
                && checkLimit.allows(System.nanoTime() / 1_000_000)) {
            // JGroups chooses one of the coordinators to lead the merge, so both must know of the split.
            timer.execute(this::sendInfo);
            Future<?> unusedCheck = timer.schedule(this::checkInconsistencies, ANSWER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
