package org.fulcrum.runtime.platform.job;

import java.util.List;

/** The user and the groups of all processes of a job. */
public record JobUser(int uid, int gid, List<Integer> groups) {}
