package org.fulcrum.runtime.lifecycle.simulation;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.platform.JobUser;

/** The checkpoint directory. */
final class VirtualStore {
    static final long LEASE_MILLIS = 24_000;
    static final long TIMEOUT_MILLIS = 10_000;
    private static final JobUser USER = new JobUser(UserJob.UID, UserJob.UID, List.of());

    /** One directory. */
    static final class Image {
        final String name;
        ImageLease lease;

        /** The names of the empty files that record an expiry, or that a node is off. */
        final Set<String> notes = new TreeSet<>();

        Optional<StoredJob> label = Optional.empty();

        /** Whether the image has the effects of a SIGTERM. */
        boolean isSignalled;

        /** Whether the old home does not know the end of its hibernation yet. */
        boolean isUnconfirmed;

        /** When the job was marked as cancelled; 0 if it is not. */
        long cancelledMillis;

        private Image(String name, ImageLease lease) {
            this.name = name;
            this.lease = lease;
        }

        /** The value of {@link JobCopy#restarts} of the stored copy. */
        int restarts;

        void write(JobCopy copy, boolean resumesAutomatically) {
            isSignalled = copy.isSignalled;
            restarts = copy.restarts;
            label = Optional.of(labelOf(copy, resumesAutomatically, List.of()));
        }

        void writeCheckpoint(StoredJob checkpoint, boolean hasEffectsOfSigterm) {
            isSignalled = hasEffectsOfSigterm;
            label = Optional.of(checkpoint);
        }

        private static StoredJob labelOf(
                JobCopy copy, boolean resumesAutomatically, List<StoredJob.Checkpoint> checkpoint) {
            return new StoredJob(
                    copy.job,
                    USER,
                    List.of(),
                    new StoredJob.Terms(ProcessTerms.Kind.NORMAL, true, false),
                    List.of(),
                    List.of(),
                    VirtualMachine.JOB_BYTES,
                    resumesAutomatically,
                    copy.machine.cluster.time.epochMillis(),
                    copy.machine.name,
                    "",
                    new StoredJob.Seal(new byte[0], 1, new byte[0]),
                    checkpoint,
                    List.of(),
                    List.of(),
                    List.of(),
                    false,
                    List.of());
        }

        StoreEntry entry() {
            return new StoreEntry(
                    name,
                    USER,
                    cancelledMillis,
                    Stream.concat(
                                    notes.stream(),
                                    Stream.of(
                                            lease.fileName(),
                                            cancelledMillis == 0 ? "" : "cancelled",
                                            label.isPresent() ? "label" : "",
                                            isUnconfirmed ? "unconfirmed" : ""))
                            .toList(),
                    label,
                    "",
                    "",
                    false);
        }

        boolean isStored() {
            return label.isPresent()
                    && cancelledMillis == 0
                    && (lease.stage() == ImageLease.Stage.STORED || lease.stage() == ImageLease.Stage.TAKEN);
        }
    }

    private final NavigableMap<String, Image> images = new TreeMap<>();
    private final Set<String> removedFiles = new HashSet<>();
    long silentUntil;

    /** Returns the label of one part in a checkpoint that is written now. */
    static StoredJob checkpointOf(JobCopy copy) {
        return Image.labelOf(copy, true, List.of(new StoredJob.Checkpoint(1, 1, LEASE_MILLIS, 0)));
    }

    private static String filesOf(StoredJob part) {
        return part.job().id() + " " + part.storedMillis();
    }

    void removeFiles(StoredJob part) {
        removedFiles.add(filesOf(part));
    }

    boolean isWhole(StoredJob label) {
        return label.parts().stream().map(VirtualStore::filesOf).noneMatch(removedFiles::contains);
    }

    Image create(String name, ImageLease lease) {
        Image image = new Image(name, lease);
        images.put(name, image);
        return image;
    }

    Optional<Image> get(String name) {
        return Optional.ofNullable(images.get(name));
    }

    /** Returns the images of a job, or all images if the id is empty. */
    Collection<Image> of(String jobId) {
        return (jobId.isEmpty() ? images : images.subMap(jobId + "-", jobId + ".")).values();
    }

    boolean has(String jobId) {
        return of(jobId).stream().anyMatch(Image::isStored);
    }

    /** Removes the files of an image. Its lease stays as long as the old home may ask for it. */
    void discard(Image image) {
        image.label = Optional.empty();
        if (!image.isUnconfirmed) {
            images.remove(image.name);
        }
    }
}
