package org.fulcrum.runtime.mailbox;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.postal.mailbox.MailboxMemory;

/** Creates mailboxes as processes do, and accesses them. */
final class MailFixture {
    static final int RING_BYTES = 65_536;

    private MailFixture() {}

    interface MailboxAction {
        void run(MailboxMemory mailbox) throws Exception;
    }

    interface MailboxReader<T> {
        T read(MailboxMemory mailbox) throws Exception;
    }

    /** Creates a mailbox in a new file. */
    static void createFile(Path file, Address owner) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            SparseFile.extend(channel, MailboxMemory.sizeBytes(RING_BYTES));
        }
        Files.setOwner(file, Files.getOwner(file.resolveSibling("")));
        createInFile(file, owner);
    }

    /** Creates a mailbox in an existing file, which must be long enough. */
    static void createInFile(Path file, Address owner) throws IOException {
        try (Arena arena = Arena.ofConfined();
                FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            MailboxMemory unusedMailbox = MailboxMemory.create(
                    channel.map(FileChannel.MapMode.READ_WRITE, 0, channel.size(), arena), owner, RING_BYTES);
        }
    }

    /** Copies a mailbox without the holes of its file, which would fill 570 MB of the disk. */
    static void copy(Path from, Path to) throws Exception {
        Process cp = new ProcessBuilder("cp", "--sparse=always", "--preserve=ownership", from.toString(), to.toString())
                .start();
        if (cp.waitFor() != 0) {
            throw new IOException("cp failed: " + to);
        }
    }

    static void with(Path file, MailboxAction action) throws Exception {
        try (MappedMailbox mapped = new MappedMailbox(file)) {
            action.run(mapped.memory());
        }
    }

    static <T> T read(Path file, MailboxReader<T> reader) throws Exception {
        try (MappedMailbox mapped = new MappedMailbox(file)) {
            return reader.read(mapped.memory());
        }
    }

    /** Returns the number of blocks that a file occupies, in memory or on a disk. */
    static long countAllocatedBlocks(Path file) throws Exception {
        Process stat = new ProcessBuilder("stat", "-c", "%b", file.toString()).start();
        String blocks = new String(stat.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.US_ASCII);
        if (!stat.waitFor(30, TimeUnit.SECONDS) || !Files.exists(file)) {
            throw new IOException("stat failed: " + file);
        }
        return Long.parseLong(blocks.strip());
    }
}
