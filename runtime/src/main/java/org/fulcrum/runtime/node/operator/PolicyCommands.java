package org.fulcrum.runtime.node.operator;

import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.runtime.cluster.message.ControlMessage.VersionedPolicy;
import org.fulcrum.runtime.cluster.request.PolicyOrders;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.node.membership.Membership;
import org.fulcrum.runtime.security.Caller;

/** Changes the policy of the cluster, and sends the new policy to all members at once. */
public record PolicyCommands(Membership membership) implements PolicyOrders {
    @Override
    public VersionedPolicy change(Map<String, String> changes, Caller caller) throws OperatorException {
        membership.policy().change(changes, caller.toString());
        return publish();
    }

    @Override
    public VersionedPolicy forbid(String name, boolean forbidden, Caller caller) throws OperatorException {
        membership.policy().changeForbidden(name, forbidden, caller.toString());
        return publish();
    }

    @Override
    public VersionedPolicy orderSite(String site, SiteOrder order, Caller caller) throws OperatorException {
        List<String> others = membership.clusterState().snapshot().sites().stream()
                .filter(s -> !s.local())
                .map(SiteSnapshot::name)
                .toList();
        if (!site.equals(Policy.ALL_SITES) && !others.contains(site)) {
            throw new OperatorException(
                    "unknown-site",
                    "no other site is named " + site + "; known sites: "
                            + (others.isEmpty() ? "none" : String.join(", ", others)));
        }
        membership.policy().changeAttachment(site, order, others, caller.toString());
        return publish();
    }

    private VersionedPolicy publish() {
        VersionedPolicy changed = membership.policy().versionedPolicy().orElseThrow();
        membership.controlPlane().sendPolicy(changed, true);
        membership.clusterState().markChanged();
        return changed;
    }
}
