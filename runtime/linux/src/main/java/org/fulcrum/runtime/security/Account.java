package org.fulcrum.runtime.security;

import java.util.Set;

/**
 * A user of this machine.
 *
 * @param groups names of all groups of the user
 */
public record Account(String name, int uid, Set<String> groups) {
    /** Returns the account of a user whom the machine does not know, or whose lookup has not answered yet. */
    public static Account unknown(int uid) {
        return new Account("uid:" + Integer.toUnsignedString(uid), uid, Set.of());
    }
}
