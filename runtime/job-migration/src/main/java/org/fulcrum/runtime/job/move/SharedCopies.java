package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.holding.JobFile;
import org.fulcrum.runtime.job.holding.UsedFile;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.precopy.SharedMemory;

/** The files in memory of one job that are copied while the job runs, at its old home. Used by one thread. */
final class SharedCopies implements AutoCloseable {
    static final long MIN_BYTES = 2 << 20;
    static final int MAX_FILES = 256;

    private final JobLink link;
    private final List<Copy> copies = new ArrayList<>();
    private List<Integer> indexes = List.of();

    /** The open descriptor keeps the kernel from giving the file's key to another file. */
    private record Copy(String key, long bytes, SharedMemory memory) {}

    SharedCopies(JobLink link) {
        this.link = link;
    }

    /** Returns the files in memory that are worth rounds. */
    static List<UsedFile> largeFiles(Examination found) {
        return found.inventory().files().stream()
                .filter(file -> found.files().get(file.index()) instanceof JobFile.Memory
                        && file.status().usedBytes() >= MIN_BYTES)
                .limit(MAX_FILES)
                .toList();
    }

    /** Opens the large files in memory of a running job. */
    List<SharedMemory> open(Examination found, UserAgent agent) {
        for (UsedFile file : SharedMemory.isSupported() ? largeFiles(found) : List.<UsedFile>of()) {
            int fd = agent.tryReopen(file.fd(), O_RDONLY);
            if (fd >= 0) {
                String name = ((JobFile.Memory) found.files().get(file.index())).name();
                copies.add(new Copy(
                        file.status().key(),
                        file.status().usedBytes(),
                        new SharedMemory(fd, new Target(link, new JobMessage.StageMemory(copies.size(), name)))));
            }
        }
        return copies.stream().map(Copy::memory).toList();
    }

    private record Target(JobLink link, JobMessage.StageMemory announcement) implements SharedMemory.Target {
        @Override
        public void begin() throws IOException {
            link.send(announcement);
        }

        @Override
        public void write(long offset, ByteBuffer bytes) throws IOException {
            link.sendContent(offset, bytes);
        }

        @Override
        public void end(long size) throws IOException {
            JobMessage unusedStored = link.ask(new JobMessage.FileEnd(size, ""), JobMessage.Done.class);
        }
    }

    /**
     * Finds the files in the frozen job. Returns for each copy its index there; -1 if the job no longer has the file.
     */
    List<Integer> findIn(Examination frozen) {
        indexes = copies.stream()
                .map(copy -> frozen.inventory().files().stream()
                        .filter(file -> file.status().key().equals(copy.key())
                                && frozen.files().get(file.index()) instanceof JobFile.Memory)
                        .map(UsedFile::index)
                        .findFirst()
                        .orElse(-1))
                .toList();
        return indexes;
    }

    /** Sends the last changes of the files that {@link #findIn} has found, and returns its result again. */
    List<Integer> complete() throws IOException {
        for (int i = 0; i < copies.size(); i++) {
            if (indexes.get(i) >= 0) {
                copies.get(i).memory().complete();
            }
        }
        return indexes;
    }

    /** Returns the size of the files at the start of the rounds. */
    long bytes() {
        return copies.stream().mapToLong(Copy::bytes).sum();
    }

    @Override
    public void close() {
        copies.forEach(copy -> copy.memory().close());
    }
}
