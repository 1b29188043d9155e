package org.fulcrum.runtime.platform;

/**
 * The user of a program. Equal ids at two sites are different users.
 *
 * @param site site of the program's home node
 * @param uid user id at this site
 * @param gid id of the user's primary group at this site
 */
public record SiteUser(String site, int uid, int gid) {}
