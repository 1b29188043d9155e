package org.fulcrum.runtime.scheduling;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.compat.ReasonMarks;
import org.fulcrum.runtime.cluster.message.GuestReport;
import org.fulcrum.runtime.cluster.message.HomeReport;
import org.fulcrum.runtime.cluster.message.NodeReport;

/**
 * Moves processes to their home nodes after a site has been detached. This applies to this node's processes that run at
 * the detached site, and to guests from that site. Both sites do this independently, so neither must wait for the
 * other. If both order the same move, the second order is refused, because the process is already at home. Thread-safe.
 */
public final class SiteDetachment {

    private static final String DETACHED = "goes home, because a site was detached";
    private static final String DISMISSED = "goes home, because its site is no partner of its host any more";

    private final BalanceInputs inputs;
    private final HomeReturns returns;
    private final Map<String, String> siteByNode = new HashMap<>();

    /** Creates the object for a node. */
    public SiteDetachment(BalanceInputs inputs, MoveOrders moves, LongSupplier clockMillis) {
        this.inputs = inputs;
        returns = new HomeReturns(moves, clockMillis);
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
        String person = inputs.partnerSites().orderedBy();
        returns.order(process, cause, person.isEmpty() ? reason : ReasonMarks.withPerson(reason, person));
    }
}
