package org.fulcrum.runtime.platform;

import java.util.List;

/** The user and the groups of all processes of a job. */
public record JobUser(
        @Numbered(1) int uid,
        @Numbered(2) int gid,
        @Numbered(3) List<Integer> groups) {}
