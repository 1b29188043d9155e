package org.fulcrum.runtime.guest;

import org.fulcrum.runtime.api.ProcessKey;

/**
 * The identity and memory with which this node has admitted a guest. Later frames of the home node cannot change these
 * values.
 *
 * @param key the process
 * @param site site of its home node
 * @param uid user id of the process at this site
 * @param bytes memory of the process, in bytes
 */
public record AdmittedGuest(ProcessKey key, String site, int uid, long bytes) {}
