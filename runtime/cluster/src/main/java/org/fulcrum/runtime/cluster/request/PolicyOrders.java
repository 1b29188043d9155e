package org.fulcrum.runtime.cluster.request;

import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.cluster.message.ControlMessage.VersionedPolicy;
import org.fulcrum.runtime.security.Caller;

/** Carries out the orders that change the policy, after {@link AccessControl#check}. Each returns the new policy. */
public interface PolicyOrders {
    /** Changes values of the policy. Possible error: {@code bad-policy}. */
    VersionedPolicy change(Map<String, String> changes, Caller caller) throws OperatorException;

    /** Detaches or attaches another site. Possible errors: {@code unknown-site} and {@code bad-policy}. */
    VersionedPolicy orderSite(String site, SiteOrder order, Caller caller) throws OperatorException;

    /** Forbids the node or person with a name, or allows it again. Possible error: {@code bad-policy}. */
    VersionedPolicy forbid(String name, boolean forbidden, Caller caller) throws OperatorException;

    /** Returns whose guests this node accepts, as far as a site may know this. Or asks the nodes of other sites. */
    List<NodePartners> partners(String askingSite, boolean ofOtherSites);
}
