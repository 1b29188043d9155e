package org.fulcrum.runtime.security;

import java.util.Locale;

/** The rights of a person. Each role includes the rights of the roles before it. */
public enum Role {
    /** Sees nodes, figures, and other people's programs without their arguments. */
    VIEWER,
    /** Controls own programs. */
    OWNER,
    /** Controls other people's programs, except root's. Drains and cordons nodes. */
    OPERATOR,
    /** Changes policy, sites and keys. Controls root's programs and privileged programs. */
    ADMIN;

    /** Returns the name of this role in commands, certificates and the audit log. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether this role has all rights of another role. */
    public boolean includes(Role other) {
        return compareTo(other) >= 0;
    }
}
