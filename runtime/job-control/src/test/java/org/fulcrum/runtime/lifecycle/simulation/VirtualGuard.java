package org.fulcrum.runtime.lifecycle.simulation;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.core.residency.ImageLease;

/**
 * The guard and the keeper of a protected copy. The guard of the first part renews the lease after a roll call of all
 * parts. Without renewals, each keeper kills its part.
 */
final class VirtualGuard {
    /** Empty for a further part. */
    final Optional<VirtualStore.Image> image;

    final String moveId;
    private final JobCopy copy;
    private final VirtualProcess process;
    private long renewedMillis;

    /** The guards of the present checkpoint, in the order of their parts. */
    private List<VirtualGuard> members = List.of(this);

    long checkpointMillis;
    boolean isUsable;
    String cause = "";

    /** Whether the keeper has stored the job's status. */
    boolean hasConfirmedEnd;

    VirtualGuard(JobCopy copy, Optional<VirtualStore.Image> image, String moveId) {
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
        return image.filter(own -> own.lease.move().equals(moveId)).isPresent();
    }

    /** Makes the image of a first part a usable checkpoint, with the guards of all parts. */
    void protect(List<VirtualGuard> all) {
        for (VirtualGuard member : all) {
            member.members = all;
            member.isUsable = true;
            member.cause = "";
            member.checkpointMillis = process.epochMillis();
            member.renewedMillis = process.millis() - VirtualStore.LEASE_MILLIS;
        }
        renew();
    }

    private boolean areAllPresent() {
        VirtualGuard first = members.getFirst();
        return first.copy.machine.reachesStore()
                && members.stream().allMatch(member -> member.isAlive() && member.copy.machine.isLinked());
    }

    private void renew() {
        if (isUsable && hasLease() && areAllPresent()) {
            members.forEach(member -> member.renewedMillis = process.millis());
            image.orElseThrow().lease =
                    new ImageLease(ImageLease.Stage.GUARDED, moveId, copy.machine.name, renewedMillis);
        } else if (isUsable && process.millis() - renewedMillis >= VirtualStore.LEASE_MILLIS * 5 / 6) {
            copy.machine.note("the keeper ends " + copy.job.id());
            copy.kill();
        }
    }

    /** Waits for the checkpoint directory, and for the other parts. */
    void withdraw(VirtualProcess caller, String why) {
        while (isUsable && isAlive() && !areAllPresent()) {
            caller.sleep(500);
        }
        if (!isAlive()) {
            throw new IllegalStateException("the guard has ended");
        }
        for (VirtualGuard member : members) {
            member.endProtection(why);
        }
        if (!copy.isAlive) {
            hasConfirmedEnd = true;
            kill();
        }
    }

    boolean canWithdraw() {
        return isAlive() && areAllPresent();
    }

    /** Withdraws the lease after the regular end of the job, so that the keeper can store its status. */
    void confirmEnd() {
        endProtection("");
        hasConfirmedEnd = true;
        kill();
    }

    private void endProtection(String why) {
        members = List.of(this);
        isUsable = false;
        cause = why;
        image.ifPresent(own -> own.lease = new ImageLease(ImageLease.Stage.WITHDRAWN, moveId, copy.machine.name));
    }
}
