package org.fulcrum.runtime.security;

import java.util.Set;

/**
 * A user of this machine.
 *
 * @param groups names of all groups of the user
 */
public record Account(String name, int uid, Set<String> groups) {}
