package org.fulcrum.runtime.security;

import java.util.Locale;
import org.fulcrum.runtime.api.NodeAvailability;

/** A kind of request, with the role that the request needs at least. */
public enum Action {
    VIEW(Role.VIEWER, "see the cluster"),
    EXPLAIN(Role.OWNER, "examine a program"),
    MIGRATE(Role.OWNER, "move a program"),
    CANCEL(Role.OWNER, "cancel a move"),
    CLASS(Role.OWNER, "change the terms of a program"),
    ADOPT(Role.OWNER, "let Fulcrum manage a program"),
    RUN(Role.OWNER, "start a program"),
    KILL(Role.OWNER, "signal a job"),
    HIBERNATE(Role.OWNER, "store a job"),
    RESUME(Role.OWNER, "resume a stored job"),
    DRAIN_PLAN(Role.OPERATOR, "see the plan of a drain"),
    DRAIN(Role.OPERATOR, "drain a node"),
    CORDON(Role.OPERATOR, "cordon a node"),
    UNDRAIN(Role.OPERATOR, "undrain a node"),
    DEFRAGMENT(Role.OPERATOR, "make room for a waiting job"),
    DISMISS(Role.OPERATOR, "dismiss the death of a node"),
    POLICY(Role.ADMIN, "change the policy of the cluster"),
    SITE(Role.ADMIN, "detach a site or attach it again"),
    KEY(Role.ADMIN, "forbid or allow a node or person"),
    KEY_PLAN(Role.ADMIN, "see which programs end when a node is forbidden"),
    RESOLVE(Role.ADMIN, "decide about a job whose move is in doubt"),
    REBOOT(Role.ADMIN, "reboot nodes"),
    FENCE(Role.ADMIN, "switch off a node that does not respond"),
    RELOAD(Role.ADMIN, "reload the configuration of a node"),
    /** A step of a move or of a message between two nodes. */
    NODE_REQUEST(Role.ADMIN, "send the requests of nodes");

    final Role role;
    final String description;

    Action(Role role, String description) {
        this.role = role;
        this.description = description;
    }

    /** Returns the action that changes the availability of a node. */
    public static Action of(NodeAvailability.Order order) {
        return switch (order) {
            case CORDON -> CORDON;
            case DRAIN -> DRAIN;
            case OPEN -> UNDRAIN;
        };
    }

    /** Returns the name of this action in the audit log. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether this action is an order. Other actions appear in the audit log only when they are refused. */
    public boolean isOrder() {
        return this != VIEW && this != EXPLAIN && this != DRAIN_PLAN && this != KEY_PLAN && this != NODE_REQUEST;
    }
}
