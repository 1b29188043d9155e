package org.fulcrum.runtime.job;

import org.fulcrum.runtime.platform.Numbered;

/**
 * Where one copy of a part receives its packets.
 *
 * @param part the position among the job's parts
 * @param moveId the move that has created the copy; empty at the first home
 * @param node the copy's home; for a skipped copy, the home that it has left
 * @param host the address of the copy's home
 * @param vni the number of the copy's device of VXLAN
 * @param isSkipped whether an administrator has declared that the copy must never run
 */
public record PartRoute(
        @Numbered(1) int part,
        @Numbered(2) long epoch,
        @Numbered(3) String moveId,
        @Numbered(4) String node,
        @Numbered(5) String host,
        @Numbered(6) int vni,
        @Numbered(7) boolean isSkipped) {}
