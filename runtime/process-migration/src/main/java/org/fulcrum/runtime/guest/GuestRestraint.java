package org.fulcrum.runtime.guest;

/**
 * What the batch system of a guest's home node demands of the guest.
 *
 * @param memoryBytes the memory limit; 0 for none
 * @param isSuspended whether the guest must not run
 */
public record GuestRestraint(long memoryBytes, boolean isSuspended) {}
