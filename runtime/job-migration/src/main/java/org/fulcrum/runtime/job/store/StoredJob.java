package org.fulcrum.runtime.job.store;

import java.util.List;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.platform.Numbered;

/**
 * The label of an image: all that a node must know before it reads the image.
 *
 * @param job as its last home saw it
 * @param accountGroups those of the user's groups that the user's account had, too
 * @param processor the features that the job may use, as words of /proc/cpuinfo
 * @param withheld the features that its environment keeps it from using
 * @param resumesAutomatically whether the job continues as soon as a node has room
 * @param node the last home
 * @param release the release that has written the image; only for people
 * @param checkpoint one element if the job may have run since the image was written
 * @param pageFiles the files that have the rest of the image, oldest first
 * @param restartWarnings what the job misses or notices of its files after a restart; only for people
 * @param parts in a checkpoint of several parts, the labels of the further parts
 * @param hasLocks whether a hibernated part has locks on shared files, so that no other part may run
 * @param timeout one element in the first part of a job that its batch system has ended at its time limit
 */
public record StoredJob(
        @Numbered(1) Job job,
        @Numbered(2) JobUser user,
        @Numbered(3) List<Integer> accountGroups,
        @Numbered(4) Terms terms,
        @Numbered(5) List<String> processor,
        @Numbered(6) List<String> withheld,
        @Numbered(7) long memoryBytes,
        @Numbered(8) boolean resumesAutomatically,
        @Numbered(9) long storedMillis,
        @Numbered(10) String node,
        @Numbered(value = 11, optional = true) String release,
        @Numbered(12) Seal seal,
        @Numbered(13) List<Checkpoint> checkpoint,
        @Numbered(14) List<PageFile> pageFiles,
        @Numbered(value = 15, optional = true) List<String> restartWarnings,
        @Numbered(16) List<StoredJob> parts,
        @Numbered(value = 17, optional = true) boolean hasLocks,
        @Numbered(value = 18, optional = true) List<Timeout> timeout) {
    /**
     * All that is needed to submit the job again.
     *
     * @param handle the name of the former batch job
     * @param request the options that request its resources
     * @param wasRequested whether the job's user has asked for the image
     * @param successor the id of the batch job that was last submitted for the image; may be empty
     */
    public record Timeout(
            @Numbered(1) long expiresMillis,
            @Numbered(2) String handle,
            @Numbered(3) long limitMinutes,
            @Numbered(4) List<String> request,
            @Numbered(5) boolean wasRequested,
            @Numbered(6) String successor) {
        /** Returns a copy with another {@link #successor}. */
        public Timeout withSuccessor(String id) {
            return new Timeout(expiresMillis, handle, limitMinutes, request, wasRequested, id);
        }
    }

    /** A file with pages and copied files, which the images of several checkpoints can use. */
    public record PageFile(
            @Numbered(1) long number, @Numbered(2) Seal seal) {}

    /** Returns the size of all parts of a checkpoint. */
    public long wholeFileBytes() {
        return fileBytes() + parts.stream().mapToLong(StoredJob::fileBytes).sum();
    }

    /** Returns the size of the image and of its page files. */
    public long fileBytes() {
        return seal.fileBytes()
                + pageFiles.stream().mapToLong(file -> file.seal().fileBytes()).sum();
    }

    /**
     * The facts that a restart from the image needs.
     *
     * @param image the number of the image's file; 0 for the image of a hibernation
     * @param firstLog the number of the first undo log that belongs to the image
     * @param leaseMillis the time after which the keeper ends the job, if the lease is not renewed
     * @param restarts how often the job has restarted from this image
     */
    public record Checkpoint(
            @Numbered(1) long image,
            @Numbered(2) long firstLog,
            @Numbered(3) long leaseMillis,
            @Numbered(4) int restarts) {
        /** A job that crashes its nodes must not visit all of them. */
        public static final int MAX_RESTARTS = 3;
    }

    /** Returns the number of the image's file. */
    public long imageNumber() {
        return checkpoint.stream().mapToLong(Checkpoint::image).sum();
    }

    /** Returns the label of the same image for a protected job that is about to continue on a node. */
    public StoredJob continuedAs(Job next, String home, Checkpoint facts) {
        return new StoredJob(
                next,
                user,
                accountGroups,
                terms,
                processor,
                withheld,
                memoryBytes,
                facts.restarts() < Checkpoint.MAX_RESTARTS,
                storedMillis,
                home,
                release,
                seal,
                List.of(facts),
                pageFiles,
                restartWarnings,
                parts.stream().map(part -> part.with(part.job.atNextHome())).toList(),
                hasLocks,
                List.of());
    }

    /**
     * Returns the label of the same image with another description of its job. The parts follow it to its Slurm job.
     */
    public StoredJob with(Job changed) {
        return with(
                changed,
                parts.stream()
                        .map(part -> part.with(part.job.inBatchJobOf(changed)))
                        .toList(),
                timeout);
    }

    /** Returns this label of a first part with the labels of the further parts. */
    public StoredJob withParts(List<StoredJob> further) {
        return with(job, further, timeout);
    }

    /** Returns this label with another {@link #timeout}. */
    public StoredJob withTimeout(List<Timeout> mark) {
        return with(job, parts, mark);
    }

    private StoredJob with(Job changed, List<StoredJob> further, List<Timeout> mark) {
        return new StoredJob(
                changed,
                user,
                accountGroups,
                terms,
                processor,
                withheld,
                memoryBytes,
                resumesAutomatically,
                storedMillis,
                node,
                release,
                seal,
                checkpoint,
                pageFiles,
                restartWarnings,
                further,
                hasLocks,
                mark);
    }

    /** The {@link ProcessTerms} of the job. */
    public record Terms(
            @Numbered(1) ProcessTerms.Kind kind,
            @Numbered(2) boolean automatic,
            @Numbered(3) boolean otherSites) {}

    /**
     * The means to open the file of an image.
     *
     * @param key seals only this file
     * @param descriptionHash SHA-256 of the description, from which root takes limits and mounts. So a revoked node
     *     cannot change the description, even if it has known the key
     */
    public record Seal(
            @Numbered(1) byte[] key,
            @Numbered(2) long fileBytes,
            @Numbered(3) byte[] descriptionHash) {}
}
