package org.fulcrum.runtime.scheduling;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.log.LogEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves processes to their home nodes after a site has been detached. This applies to this node's processes that run at
 * the detached site, and to guests from that site. Both sites do this independently, so neither must wait for the
 * other. If both order the same move, the second order is refused, because the process is already at home. Thread-safe.
 */
public final class SiteDetachment {
    /** Max number of processes that move home at the same time because of a detached site. */
    static final int MAX_IN_FLIGHT = 4;

    /** Min time between two attempts to move the same process home, in milliseconds. */
    static final long RETRY_MILLIS = 3_000;

    private static final Logger LOG = LoggerFactory.getLogger(SiteDetachment.class);
    private static final String DETACHED = "goes home, because a site was detached";
    private static final String DISMISSED = "goes home, because its site is no partner of its host any more";

    private final BalanceInputs inputs;
    private final MoveOrders moves;
    private final LongSupplier clockMillis;
    private final Map<String, String> siteByNode = new HashMap<>();
    private final Map<ProcessKey, Long> retryAtMillis = new HashMap<>();
    private final Set<ProcessKey> moving = new HashSet<>();

    /** Creates the object for a node. */
    public SiteDetachment(BalanceInputs inputs, MoveOrders moves, LongSupplier clockMillis) {
        this.inputs = inputs;
        this.moves = moves;
        this.clockMillis = clockMillis;
    }

    /**
     * Orders the moves home that are needed now. Called at each heartbeat. The reports of other members are only read
     * if this node has guests or has processes on other nodes.
     */
    public synchronized void orderMovesHome(NodeReport own) {
        if (own.guests().isEmpty()
                && own.homes().stream().allMatch(home -> home.node().equals(inputs.self()))) {
            return;
        }
        inputs.rows()
                .get()
                .forEach(row -> siteByNode.put(row.name(), row.report().site()));
        for (HomeReport home : own.homes()) {
            if (isDetached(home.node())) {
                sendHome(new ProcessKey(inputs.self(), home.pid()), MoveCause.DETACH, DETACHED);
            }
        }
        for (GuestReport guest : own.guests()) {
            if (isDetached(guest.key().home())) {
                sendHome(guest.key(), MoveCause.DETACH, DETACHED);
            } else if (inputs.partnerSites()
                    .isDismissed(siteByNode.getOrDefault(guest.key().home(), inputs.site()))) {
                sendHome(guest.key(), MoveCause.PRIORITY, DISMISSED);
            }
        }
        forgetAbsent(own);
    }

    /**
     * Returns whether a node belongs to a detached site. If the node is unknown, the result is false. Nodes of the
     * local site are always known.
     */
    private boolean isDetached(String node) {
        String site = siteByNode.get(node);
        return site != null && !inputs.partnerSites().attached(site);
    }

    private void sendHome(ProcessKey process, MoveCause cause, String reason) {
        long now = clockMillis.getAsLong();
        if (moving.size() >= MAX_IN_FLIGHT
                || moving.contains(process)
                || retryAtMillis.getOrDefault(process, now) > now) {
            return;
        }
        moving.add(process);
        retryAtMillis.put(process, now + RETRY_MILLIS);
        LOG.info(LogEvent.MOVE_DECIDED, "{} {}", process, reason);
        String person = inputs.partnerSites().orderedBy();
        MoveOrder.Motive motive = new MoveOrder.Motive(
                cause, person.isEmpty() ? reason : Activity.reasonWithPerson(reason, person), 0, 0);
        CompletableFuture<?> unusedEnd = moves.move(process, process.home(), MoveOrder.automatic(motive))
                .whenComplete((result, failed) -> moveEnded(process, result, failed));
    }

    private synchronized void moveEnded(ProcessKey process, @Nullable MoveResult result, @Nullable Throwable failed) {
        moving.remove(process);
        if (!(result instanceof MoveResult.Moved) && !(result instanceof MoveResult.Ended)) {
            String why = result == null ? String.valueOf(failed) : result.describe();
            LOG.warn(LogEvent.MOVE_FAILED, "{} could not move to its home node, will try again: {}", process, why);
        }
    }

    private void forgetAbsent(NodeReport own) {
        Set<ProcessKey> present = new HashSet<>();
        own.homes().forEach(home -> present.add(new ProcessKey(inputs.self(), home.pid())));
        own.guests().forEach(guest -> present.add(guest.key()));
        retryAtMillis.keySet().retainAll(present);
    }
}
