package org.fulcrum.runtime.api;

import java.util.List;
import java.util.Optional;

/**
 * The user of a console, as the nodes see this user. Nodes check each order again.
 *
 * @param role {@code viewer}, {@code owner}, {@code operator} or {@code admin}
 */
public record Access(String user, String role) {
    /** The access until a node has answered. Nothing counts as forbidden. */
    public static final Access UNKNOWN = new Access("", "admin");

    private static final List<String> ROLES = List.of("viewer", "owner", "operator", "admin");

    /** Returns why the user may not drain, cordon or open nodes; empty if the user may. */
    public Optional<String> refusalForNodes() {
        return refusal("operator");
    }

    /** Returns why the user may not change the policy or the sites; empty if the user may. */
    public Optional<String> refusalForPolicy() {
        return refusal("admin");
    }

    /** Returns why the user may not reboot nodes; empty if the user may. */
    public Optional<String> refusalForReboots() {
        return refusal("admin");
    }

    /** Returns why the user may not give orders for the programs of an owner; empty if the user may. */
    public Optional<String> refusalForProgramsOf(String owner) {
        return refusal(owner.equals("root") ? "admin" : owner.equals(user) ? "owner" : "operator");
    }

    private Optional<String> refusal(String needed) {
        return ROLES.indexOf(role) >= ROLES.indexOf(needed)
                ? Optional.empty()
                : Optional.of("requires the role " + needed + "; you have the role " + role);
    }
}
