package org.fulcrum.runtime.job.store;

import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_DIRECTORY;
import static org.fulcrum.runtime.abi.OpenFlags.O_EXCL;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.security.SealKeys;

/**
 * The directory of one stored job. All calls have the rights of the job's user, so quotas and {@code root_squash}
 * apply. Only the user can read the file {@code image}. All nodes must be able to list the directory and to read the
 * label, which is encrypted.
 */
public final class ImageDirectory {
    static final String IMAGE = "image";
    static final String LABEL = "label";
    static final String PAGES = "pages.";

    /** Exists until the old home knows the end of the hibernation. Until then, the lease must stay. */
    static final String UNCONFIRMED = "unconfirmed";

    static final String CANCELLED = "cancelled";

    private static final String PARTS = "parts";
    private static final int MAX_ENTRIES = 100;
    private static final int MAX_LEASE_TRIES = 5;
    private static final int WRITE_BYTES = 32 << 10;

    private final UserAgent agent;
    private final String path;
    private final StoreMarker marker;

    ImageDirectory(UserAgent agent, String path, StoreMarker marker) {
        this.marker = marker;
        this.agent = agent;
        this.path = path;
    }

    /** Returns the same directory for another agent. */
    ImageDirectory through(UserAgent other) {
        return new ImageDirectory(other, path, marker);
    }

    /** Returns the directory with the images of a part of this checkpoint. It has neither a label nor a lease. */
    public ImageDirectory ofPart(int position) {
        return new ImageDirectory(agent, path + "/" + PARTS + "/" + position, marker);
    }

    /** Creates a directory of {@link #ofPart}, unless it exists. */
    public void createForPart() {
        for (String directory : List.of(FileCalls.parent(path), path)) {
            long result = agent.call(Nr.MKDIR, directory, 0700);
            Kernel.check(result == -Errno.EEXIST ? 0 : result, "creating " + directory);
        }
    }

    /** Waits until the names in a directory of {@link #ofPart} are on the disk. */
    public void syncForPart() {
        sync(path);
        sync(FileCalls.parent(path));
    }

    /** Returns the absolute path of the directory. */
    public String path() {
        return path;
    }

    static String imageName(long number) {
        return number == 0 ? IMAGE : IMAGE + "." + number;
    }

    private String pathOf(String name) {
        return path + "/" + name;
    }

    /** Creates the directory with the lease of a draft. The caller must have checked that the storage is shared. */
    public void create() {
        marker.create(agent);
        create(ImageLease.DRAFT);
    }

    /** Creates the directory with a lease. */
    public void create(ImageLease lease) {
        agent.require("creating " + path, Nr.MKDIR, path, 0755);
        if (lease.equals(ImageLease.DRAFT)) {
            writeFile(UNCONFIRMED, new byte[0]);
        }
        writeFile(lease.fileName(), new byte[0]);
    }

    /** Begins the image. Nothing else may use this object while the writer has unwritten blocks. */
    public SealedWriter write(long number, long bufferBytes, BlockObserver observer) throws IOException {
        return new SealedWriter(agent, pathOf(imageName(number)), bufferBytes, observer);
    }

    /** Like {@link #write}, for the page file of a checkpoint. */
    SealedWriter writePages(long number, long bufferBytes) throws IOException {
        return new SealedWriter(agent, pathOf(PAGES + number), bufferBytes, _ -> {});
    }

    /** Like {@link #read}, for a page file. */
    public SealedReader readPages(StoredJob.PageFile file, BlockObserver observer) throws IOException {
        return new SealedReader(agent, pathOf(PAGES + file.number()), file.seal(), observer);
    }

    /** Opens the image. Nothing else may use this object until the reader is closed. */
    public SealedReader read(StoredJob label, BlockObserver observer) throws IOException {
        return new SealedReader(agent, pathOf(imageName(label.imageNumber())), label.seal(), observer);
    }

    /** Writes or replaces the label, and waits until it and the directory are on the disk. */
    public void writeLabel(StoredJob label, SealKeys.Key key) {
        writeLabel(label, key, () -> {});
    }

    /**
     * Like {@link #writeLabel(StoredJob, SealKeys.Key)}. {@code check} runs when the draft of the label exists, and may
     * throw.
     */
    public void writeLabel(StoredJob label, SealKeys.Key key, Runnable check) {
        String draft = LABEL + "." + Long.toHexString(new SecureRandom().nextLong());
        try {
            writeFile(draft, Labels.seal(label, FileCalls.name(path), key));
            check.run();
            agent.require("writing " + pathOf(LABEL), Nr.RENAME, pathOf(draft), pathOf(LABEL));
        } catch (RuntimeException e) {
            agent.call(Nr.UNLINK, pathOf(draft));
            throw e;
        }
        sync(path);
        sync(FileCalls.parent(path));
    }

    void writeFile(String name, byte[] bytes) {
        String action = "writing " + pathOf(name);
        int fd = agent.require(action, Nr.OPEN, pathOf(name), O_WRONLY | O_CREAT | O_EXCL, 0644);
        try {
            for (int done = 0; done < bytes.length; ) {
                byte[] part = Arrays.copyOfRange(bytes, done, Math.min(bytes.length, done + WRITE_BYTES));
                done += agent.require(action, Nr.WRITE, fd, part, part.length);
            }
            if (bytes.length > 0) {
                agent.require(action, Nr.FSYNC, fd);
            }
        } finally {
            agent.call(Nr.CLOSE, fd);
        }
    }

    /** Some file systems cannot sync a directory. Their servers store each change before they answer. */
    private void sync(String directory) {
        long fd = agent.call(Nr.OPEN, directory, O_DIRECTORY);
        long result = agent.call(Nr.FSYNC, fd);
        agent.call(Nr.CLOSE, fd);
        if (fd >= 0 && result != -Errno.EINVAL) {
            Kernel.check(result, "writing " + directory);
        }
    }

    /** Returns no names only if the directory is certainly gone or empty. The status makes NFS drop an old listing. */
    List<String> names() {
        Optional<FileStatus> unusedRefresh = FileStatus.fromServer(agent, path);
        try {
            return agent.listExisting(path, MAX_ENTRIES).stream()
                    .map(FileCalls::name)
                    .toList();
        } catch (KernelException e) {
            // NFS reports ESTALE for a directory that another node has just removed.
            if (e.errno() != Errno.ENOENT && agent.call(Nr.ACCESS, path, 0) != -Errno.ENOENT) {
                throw e;
            }
            if (!marker.exists(agent)) {
                throw new IllegalStateException(marker.absence(), e);
            }
            return List.of();
        }
    }

    /** Returns the lease, which another node may change at any time. */
    public Optional<ImageLease> lease() {
        return names().stream().flatMap(name -> ImageLease.parse(name).stream()).findFirst();
    }

    /**
     * Changes the lease, and waits until the change is on the disk. Returns false if the lease was another one. NFS may
     * repeat a rename and then report a failure, so the new name counts too.
     */
    public boolean change(ImageLease from, ImageLease to) {
        long result = agent.call(Nr.RENAME, pathOf(from.fileName()), pathOf(to.fileName()));
        if (result != -Errno.ENOENT) {
            Kernel.check(result, "changing the lease in " + path);
        } else if (!lease().equals(Optional.of(to))) {
            return false;
        }
        sync(path);
        return true;
    }

    /** Gives the lease what the stored state of a move requires, and returns the lease. */
    public Optional<ImageLease> follow(JobHandover state, String moveId) throws IOException {
        for (int attempt = 0; attempt < MAX_LEASE_TRIES; attempt++) {
            Optional<ImageLease> found = lease();
            Optional<ImageLease> next = found.map(lease -> lease.after(state, moveId));
            if (found.isEmpty() || next.equals(found)) {
                sync(path); // an earlier runtime may have died just after its rename
                return found;
            }
            if (change(found.get(), next.orElseThrow())) {
                return next;
            }
        }
        throw new IOException("the lease in " + path + " keeps changing");
    }

    /** Removes what nobody needs after the end of a move. A later runtime may repeat this. */
    public void tidy(JobHandover end, String moveId) throws IOException {
        Optional<ImageLease> lease = follow(end, moveId);
        if (end == JobHandover.KEPT && lease.orElse(ImageLease.DRAFT).equals(ImageLease.DRAFT)) {
            remove();
            return;
        }
        if (end.isOfOldHome()) {
            agent.call(Nr.UNLINK, pathOf(UNCONFIRMED));
        } else if (end == JobHandover.RUNNING
                && lease.filter(own -> own.move().equals(moveId)).isPresent()) {
            agent.call(Nr.UNLINK, pathOf(LABEL));
            agent.call(Nr.UNLINK, pathOf(IMAGE));
        }
        // Each of the two nodes removes its own files first, so at least one of them sees that all are gone.
        List<String> names = names();
        if (lease().filter(last ->
                                last.stage() == ImageLease.Stage.RESUMED || last.stage() == ImageLease.Stage.WITHDRAWN)
                        .isPresent()
                && !names.contains(IMAGE)
                && !names.contains(LABEL)
                && !names.contains(UNCONFIRMED)) {
            remove();
        }
    }

    /** Sets or removes the mark of {@link StoreEntry#isCancelled}. */
    public void setCancelled(boolean isCancelled) {
        if (isCancelled && !names().contains(CANCELLED)) {
            writeFile(CANCELLED, new byte[0]);
        } else if (!isCancelled) {
            long result = agent.call(Nr.UNLINK, pathOf(CANCELLED));
            Kernel.check(result == -Errno.ENOENT ? 0 : result, "removing " + pathOf(CANCELLED));
        }
    }

    /** Removes the directory with all its files. */
    public void remove() {
        agent.removeTree(path);
    }

    /** Returns the files that only a protected job has. */
    public CheckpointFiles checkpointFiles() {
        return new CheckpointFiles(agent, this);
    }
}
