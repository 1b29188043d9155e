package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.FileControl.F_DUPFD_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileDigest;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.files.ChangeWatch;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.precopy.SharedMemory;
import org.jspecify.annotations.Nullable;

/** The large scratch files of one job that are copied while the job runs, at its old home. Used by one thread. */
final class ScratchCopies implements AutoCloseable {
    private final JobLink link;
    private final List<Copy> copies = new ArrayList<>();
    private @Nullable ChangeWatch watch;

    /** One file. Its open descriptor keeps the kernel from giving its key to another file. */
    private final class Copy implements SharedMemory.Target {
        private final int number = copies.size();
        private final int fd;
        private final FileStatus first;
        private final boolean isMemory;
        private final SharedMemory blocks;
        private final NavigableMap<Long, FileDigest> digestsByOffset = new TreeMap<>();
        private long changedNanos;
        private long sentSize;

        /** The name of the file in the frozen job; empty if it has none. */
        private String path = "";

        Copy(int fd, boolean isMemory) {
            this.fd = fd;
            this.isMemory = isMemory;
            first = FileStatus.of(fd);
            blocks = new SharedMemory(fd, this);
        }

        @Override
        public boolean takeChange(boolean isFrozen) {
            // A writer that closes the file after this check still causes an event.
            boolean hasWriter = isFrozen && ChangeWatch.mayHaveWriter(fd);
            long before = changedNanos;
            changedNanos = FileStatus.of(fd).changedNanos();
            return Objects.requireNonNull(watch).takeChange(fd) || hasWriter || changedNanos != before;
        }

        @Override
        public void begin() throws IOException {
            link.send(new JobMessage.StageScratch(number));
        }

        @Override
        public void noteBlock(long offset, ByteBuffer bytes) {
            FileDigest digest = new FileDigest();
            digest.add(offset, bytes);
            digestsByOffset.put(offset, digest);
        }

        @Override
        public void write(long offset, ByteBuffer bytes) throws IOException {
            link.sendContent(offset, bytes);
        }

        @Override
        public void end(long size) throws IOException {
            sentSize = size;
            digestsByOffset.tailMap(size, true).clear();
            JobMessage unusedStored = link.ask(new JobMessage.FileEnd(size, ""), JobMessage.Done.class);
        }

        String digest() {
            FileDigest whole = new FileDigest();
            digestsByOffset.values().forEach(whole::add);
            return whole.value(sentSize);
        }
    }

    ScratchCopies(JobLink link) {
        this.link = link;
    }

    /** Returns the entries that are worth rounds, the largest first. */
    static List<ScratchEntry> largeEntries(Examination found) {
        return found.scratch().stream()
                .filter(entry -> entry.hasContent() && entry.usedBytes() >= SharedCopies.MIN_BYTES)
                .sorted(Comparator.comparingLong(ScratchEntry::usedBytes).reversed())
                .limit(SharedCopies.MAX_FILES)
                .toList();
    }

    /** Opens the large scratch files of a running job, and lets the new home create their copies. */
    List<SharedMemory> open(Examination found, UserAgent agent) throws IOException {
        for (ScratchEntry entry : SharedMemory.isSupported() ? largeEntries(found) : List.<ScratchEntry>of()) {
            String directory = FileCalls.innermostOf(found.inventory().scope().scratchDirectories(), entry.path())
                    .orElseThrow();
            try (DescriptorPool pool = new DescriptorPool()) {
                int fd = pool.add(agent.tryRead(entry.path(), O_NONBLOCK));
                if (fd >= 0
                        && FileStatus.of(fd).type() == S_IFREG
                        && link.ask(new JobMessage.OpenScratch(directory), JobMessage.Found.class)
                                .seen()) {
                    watch = Objects.requireNonNullElseGet(watch, ChangeWatch::new);
                    copies.add(new Copy(
                            (int) Kernel.check(
                                    Kernel.call(Nr.FCNTL, fd, F_DUPFD_CLOEXEC, 0), "reading " + entry.path()),
                            FileCalls.isIn(entry.path(), "/dev/shm")));
                }
            }
        }
        return copies.stream().map(copy -> copy.blocks).toList();
    }

    /**
     * Finds the files in the frozen job, which may have renamed them. Returns their digests by their paths; these are
     * valid after {@link #complete}.
     */
    Map<String, Supplier<String>> findIn(Examination frozen) {
        Map<String, Supplier<String>> digests = new HashMap<>();
        for (Copy copy : copies) {
            copy.path = frozen.scratchPathOf()
                    .apply(copy.first)
                    .filter(path -> !digests.containsKey(path))
                    .orElse("");
            digests.put(copy.path, copy::digest);
        }
        digests.remove("");
        return digests;
    }

    /**
     * Sends the last changes of the files that {@link #findIn} has found. Returns the path of each copy, or an empty
     * text.
     */
    List<String> complete() throws IOException {
        for (Copy copy : copies) {
            if (!copy.path.isEmpty()) {
                copy.blocks.complete();
            }
        }
        return copies.stream().map(copy -> copy.path).toList();
    }

    /** Returns the size of the files that are memory, at the start of the rounds. */
    long memoryBytes() {
        return copies.stream()
                .filter(copy -> copy.isMemory)
                .mapToLong(copy -> copy.first.usedBytes())
                .sum();
    }

    @Override
    public void close() {
        copies.forEach(copy -> copy.blocks.close());
        Optional.ofNullable(watch).ifPresent(ChangeWatch::close);
    }
}
