package org.fulcrum.runtime.job.store;

import java.io.IOException;
import java.util.Objects;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.measure.NodeMemory;
import org.jspecify.annotations.Nullable;

/** The image and the page file of a checkpoint that no label names yet. Closing removes both, unless they are kept. */
public final class CheckpointDraft implements AutoCloseable {
    /** Max size of the buffers of each file. */
    private static final long MAX_BUFFER_BYTES = 1L << 30;

    /** The buffers of each file take at most one of this many bytes of the free memory. */
    private static final int BUFFER_SHARE = 16;

    private final ImageDirectory directory;
    private final UserAgent secondAgent;
    private final long number;
    private @Nullable SealedWriter image;
    private @Nullable SealedWriter pages;
    private boolean isKept;

    /** Creates the next files of a home. Takes over a second agent of the user, because each writer needs one. */
    public CheckpointDraft(ImageDirectory directory, long epoch, UserAgent secondAgent) throws IOException {
        this.directory = directory;
        this.secondAgent = secondAgent;
        long bufferBytes = Math.min(MAX_BUFFER_BYTES, NodeMemory.availableBytes() / BUFFER_SHARE);
        try {
            number = directory.checkpointFiles().nextNumber(epoch);
            image = directory.write(number, bufferBytes, _ -> {});
            pages = directory.through(secondAgent).writePages(number, bufferBytes);
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    public long number() {
        return number;
    }

    public SealedWriter image() {
        return Objects.requireNonNull(image);
    }

    public SealedWriter pages() {
        return Objects.requireNonNull(pages);
    }

    /** The files must be kept before the commit of a label that names them. */
    public void setKept(boolean keeps) {
        isKept = keeps;
    }

    public boolean isKept() {
        return isKept;
    }

    @Override
    public void close() {
        try (secondAgent) {
            Stream.of(image, pages).filter(Objects::nonNull).forEach(SealedWriter::close);
            if (!isKept && image != null) {
                directory.checkpointFiles().removeImage(number);
            }
        }
    }
}
