package org.fulcrum.runtime.node.operator;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.SiteSnapshot;
import org.fulcrum.runtime.cluster.message.ControlMessage.VersionedPolicy;
import org.fulcrum.runtime.cluster.request.PolicyOrders;
import org.fulcrum.runtime.core.balance.PartnerSettings;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.member.membership.Membership;
import org.fulcrum.runtime.scheduling.PartnerSites;
import org.fulcrum.runtime.security.Caller;

/** Changes the policy of the cluster, and sends the new policy to all members at once. */
public record PolicyCommands(Membership membership) implements PolicyOrders {
    @Override
    public VersionedPolicy change(Map<String, String> changes, Caller caller) throws OperatorException {
        checkPartners(changes);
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

    private void checkPartners(Map<String, String> changes) throws OperatorException {
        String site = membership.partnerSites().site();
        Set<String> nodes = new HashSet<>(Set.of(membership.name()));
        membership.otherNodesOfSite().forEach(row -> nodes.add(row.name()));
        for (Map.Entry<String, String> change : changes.entrySet()) {
            Optional<String> unknown = PartnerSettings.nodeOf(change.getKey()).filter(node -> !nodes.contains(node));
            if (unknown.isPresent() && !change.getValue().equals(NodePartners.CONFIGURED)) {
                throw new OperatorException(
                        "unknown-node", "site " + site + " has no node " + unknown.get() + "; see `fulcrum nodes`");
            }
            if (change.getKey().toLowerCase(Locale.ROOT).startsWith(NodePartners.PARTNERS)
                    && List.of(change.getValue().split(",", -1)).contains(site)) {
                throw new OperatorException(
                        "bad-policy", site + " is the local site, which always comes first; leave it out");
            }
        }
    }

    @Override
    public List<NodePartners> partners(String askingSite, boolean ofOtherSites) {
        PartnerSites sites = membership.partnerSites();
        return ofOtherSites
                ? PartnerSurvey.ofOtherSites(membership)
                : List.of(sites.describe(membership.name(), askingSite));
    }

    private VersionedPolicy publish() throws OperatorException {
        VersionedPolicy changed = membership.policy().versionedPolicy().orElseThrow();
        membership.controlPlane().sendPolicy(changed, true);
        membership.clusterState().markChanged();
        membership.policy().requireStored();
        return changed;
    }
}
