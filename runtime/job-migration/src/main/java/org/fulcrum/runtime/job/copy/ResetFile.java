package org.fulcrum.runtime.job.copy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.wire.RecordCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file of a {@link FrozenCopy} that lists its reset connections. Its first byte is the version of its format. */
public record ResetFile(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(ResetFile.class);
    private static final int VERSION = 1;
    private static final String NAME = "resets";
    private static final String DRAFT = "new." + NAME;

    /** A connection to the outside that a process has lost. */
    public record Reset(ProcessId holder, String peer) {}

    /** The content of the file. */
    public record Resets(List<Reset> all) {}

    /** Writes resets, which count only after {@link #confirm}. */
    void draft(List<Reset> resets) throws IOException {
        if (!resets.isEmpty()) {
            try (OutputStream out = Files.newOutputStream(directory.resolve(DRAFT))) {
                out.write(VERSION);
                out.write(RecordCodec.encode(Resets.class, new Resets(resets)));
            }
        }
    }

    /** Needs no free space. */
    void confirm() throws IOException {
        if (Files.exists(directory.resolve(DRAFT))) {
            Files.move(directory.resolve(DRAFT), directory.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Returns the confirmed resets. An unreadable file is only logged, because it must not keep its job frozen. */
    public List<Reset> read() {
        Path file = directory.resolve(NAME);
        if (!Files.exists(file)) {
            return List.of();
        }
        try {
            FrameReader in = new FrameReader(Files.readAllBytes(file));
            int version = in.u8();
            if (version != VERSION) {
                throw new IOException("this release cannot read version " + version);
            }
            return RecordCodec.decode(Resets.class, in).all();
        } catch (IOException e) {
            LOG.error(LogEvent.FILE_ERROR, "cannot name the reset connections of {}: {}", file, e.getMessage());
            return List.of();
        }
    }
}
