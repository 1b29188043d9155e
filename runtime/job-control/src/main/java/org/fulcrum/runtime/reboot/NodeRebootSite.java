package org.fulcrum.runtime.reboot;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.work.NodeClock;
import org.fulcrum.runtime.work.SystemWork;
import org.fulcrum.runtime.work.Workers;

/** The {@link RebootSite} of a real node. */
record NodeRebootSite(Membership membership) implements RebootSite {
    private static final long TIMEOUT_SECONDS = 25;

    @Override
    public String self() {
        return membership.name();
    }

    @Override
    public Map<String, Boolean> otherNodes() {
        return membership.otherNodesOfSite().stream()
                .collect(Collectors.toMap(
                        MemberTable.Row::name,
                        row -> row.report().availability().isOpen()));
    }

    @Override
    public boolean canLead(String node) {
        return membership
                .controlPlane()
                .releaseOf(node)
                .filter(NodeRelease::isSupported)
                .isPresent();
    }

    @Override
    public <R> CompletableFuture<R> send(String node, NodeRequest<R> request, Caller caller) {
        return membership
                .controlPlane()
                .requests()
                .send(node, request, caller)
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public NodeClock clock() {
        return SystemWork.INSTANCE;
    }

    @Override
    public Workers workers() {
        return SystemWork.INSTANCE;
    }
}
