package org.fulcrum.runtime.api.request;

import java.util.Map;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.SiteOrder;

/**
 * An order that changes the policy of the site. Between members, the answer is the policy as nodes spread it. The
 * sender applies that policy at once, so that its next snapshot shows the change.
 */
public sealed interface PolicyRequest extends NodeRequest<PolicySnapshot> {
    /** Sets values by their names. */
    record ChangePolicy(Map<String, String> changes) implements PolicyRequest {}

    /** Detaches or attaches another site. */
    record OrderSite(String site, SiteOrder order) implements PolicyRequest {}

    /** Lets the site refuse the certificates of a node or person, or accept them again. */
    record Forbid(String name, boolean forbidden) implements PolicyRequest {}
}
