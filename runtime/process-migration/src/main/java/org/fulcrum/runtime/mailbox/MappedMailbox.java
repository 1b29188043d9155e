package org.fulcrum.runtime.mailbox;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.fulcrum.postal.mailbox.MailboxException;
import org.fulcrum.postal.mailbox.MailboxMemory;
import org.fulcrum.runtime.linux.agent.PinnedFile;

/** A mailbox file that is mapped into this runtime until {@link #close}. */
final class MappedMailbox implements AutoCloseable {
    private final Arena arena = Arena.ofShared();
    private final MailboxMemory memory;

    /**
     * Maps a mailbox file.
     *
     * @throws IOException if the file does not exist or is not a mailbox
     */
    MappedMailbox(Path file) throws IOException {
        try (PinnedFile opened = MailboxFile.open(file);
                FileChannel channel = opened.channel(file.toString())) {
            MemorySegment mapped = channel.map(FileChannel.MapMode.READ_WRITE, 0, channel.size(), arena);
            memory = MailboxMemory.open(mapped);
        } catch (MailboxException | IllegalArgumentException none) {
            arena.close();
            throw new IOException(file + ": " + none.getMessage(), none);
        } catch (IOException | RuntimeException failed) {
            arena.close();
            throw failed;
        }
    }

    /** Returns the content of the mailbox. */
    MailboxMemory memory() {
        return memory;
    }

    /** Unmaps the file. Nobody may use the result of {@link #memory} after this. */
    @Override
    public void close() {
        arena.close();
    }
}
