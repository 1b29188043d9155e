package org.fulcrum.runtime.lifecycle.simulation;

import org.fulcrum.runtime.core.residency.ImageLease;

/**
 * The guard and the keeper of a protected copy. The guard renews the lease; without renewals, the keeper kills the job.
 */
final class VirtualGuard {
    final VirtualStore.Image image;
    final String moveId;
    private final JobCopy copy;
    private final VirtualProcess process;
    private long renewedMillis;

    long checkpointMillis;
    boolean isUsable;
    String cause = "";

    /** Whether the keeper has stored the job's status. */
    boolean hasConfirmedEnd;

    VirtualGuard(JobCopy copy, VirtualStore.Image image, String moveId) {
        this.copy = copy;
        this.image = image;
        this.moveId = moveId;
        process = new VirtualProcess(copy.machine.cluster.time, "guard");
        process.every(VirtualStore.LEASE_MILLIS / 6, this::renew);
    }

    boolean isAlive() {
        return process.isAlive();
    }

    void kill() {
        process.kill();
    }

    boolean hasLease() {
        return image.lease.move().equals(moveId);
    }

    /** Makes the image a usable checkpoint. */
    void protect() {
        isUsable = true;
        cause = "";
        checkpointMillis = process.epochMillis();
        renewedMillis = process.millis() - VirtualStore.LEASE_MILLIS;
        renew();
    }

    private void renew() {
        if (isUsable && hasLease() && copy.machine.reachesStore()) {
            renewedMillis = process.millis();
            image.lease = new ImageLease(ImageLease.Stage.GUARDED, moveId, copy.machine.name, renewedMillis);
        } else if (isUsable && process.millis() - renewedMillis >= VirtualStore.LEASE_MILLIS * 5 / 6) {
            copy.machine.note("the keeper ends " + copy.job.id());
            copy.kill();
        }
    }

    /** Waits for the checkpoint directory. */
    void withdraw(VirtualProcess caller, String why) {
        while (isUsable && isAlive() && !copy.machine.reachesStore()) {
            caller.sleep(500);
        }
        if (!isAlive()) {
            throw new IllegalStateException("the guard has ended");
        }
        isUsable = false;
        cause = why;
        image.lease = new ImageLease(ImageLease.Stage.WITHDRAWN, moveId, copy.machine.name);
        if (!copy.isAlive) {
            hasConfirmedEnd = true;
            kill();
        }
    }
}
