package org.fulcrum.runtime.move.job;

import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.fulcrum.postal.codec.FrameHeader;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.linux.agent.FileDigest;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.pages.SharedPages;
import org.fulcrum.runtime.linux.sys.Bandwidth;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.wire.ImageCodec;
import org.fulcrum.runtime.wire.RecordCodec;
import org.jspecify.annotations.Nullable;

/** A connection that carries {@link JobMessage}s and the contents of files. Used by one thread. */
final class JobLink implements AutoCloseable {
    /** Timeout for an answer while a job is frozen, in milliseconds. */
    static final int STEP_TIMEOUT_MILLIS = 30_000;

    private static final int MESSAGE = 1;

    /** Type of a frame with bytes of a file. Its sequence is their offset. */
    private static final int CONTENT = 2;

    /** Type of a frame with a packet of a pump. */
    private static final int PACKET = 3;

    private static final int CONTENT_BYTES = 256 << 10;

    private final FrameStream stream;
    private @Nullable NativeMemory frame;
    private long contentBytes;
    private volatile boolean isWaiting;

    /** Thrown when the other node has answered with {@link JobMessage.Failed}. */
    static final class PeerFailed extends IOException {
        private static final long serialVersionUID = 1L;

        PeerFailed(String cause) {
            super(cause);
        }
    }

    JobLink(FrameStream stream) {
        this.stream = stream;
        stream.limit(ImageCodec.MAX_BYTES);
        stream.socket().timeout(STEP_TIMEOUT_MILLIS);
    }

    FrameStream stream() {
        return stream;
    }

    void send(JobMessage message) throws IOException {
        stream.send(MESSAGE, 0, RecordCodec.encode(JobMessage.class, message));
    }

    <T extends JobMessage> T receive(Class<T> expected) throws IOException {
        isWaiting = true;
        try {
            stream.receive();
        } finally {
            isWaiting = false;
        }
        return received(expected);
    }

    /** Returns the first message of a connection. The offer of release 0.2 counts as the greeting of that release. */
    JobMessage receiveFirst() throws IOException {
        stream.receive();
        return isOffer()
                ? new JobMessage.Greeting(RecordCodec.firstText(stream.reader()), NodeRelease.V0_2)
                : received(JobMessage.class);
    }

    private boolean isOffer() throws IOException {
        return RecordCodec.kindOf(stream.reader()).equals(JobMessage.Offer.class.getSimpleName());
    }

    /** Answers the offer that belongs to a greeting. Does not decode the offer, whose fields may be unknown. */
    void refuseOffer(Reason blocker) throws IOException {
        if (!isOffer()) {
            stream.receive();
        }
        send(new JobMessage.Answer(List.of(blocker)));
    }

    /** Returns whether a thread waits for a message. Any thread may ask. */
    boolean isWaiting() {
        return isWaiting;
    }

    private <T extends JobMessage> T received(Class<T> expected) throws IOException {
        JobMessage message = RecordCodec.decode(JobMessage.class, stream.reader());
        if (message instanceof JobMessage.Failed failed) {
            throw new PeerFailed(failed.cause());
        }
        if (!expected.isInstance(message)) {
            throw new IOException(
                    "received " + message.getClass().getSimpleName() + " instead of " + expected.getSimpleName());
        }
        return expected.cast(message);
    }

    <T extends JobMessage> T ask(JobMessage question, Class<T> answer) throws IOException {
        send(question);
        return receive(answer);
    }

    /** Returns the cause of a failure. If the other node has failed first, its cause explains a broken connection. */
    String causeOf(Throwable failure) {
        try {
            if (failure instanceof IOException && !(failure instanceof PeerFailed)) {
                stream.socket().timeout(1_000);
                JobMessage unusedAnswer = receive(JobMessage.class);
            }
            return Failures.describe(failure);
        } catch (IOException e) {
            return Failures.describe(e instanceof PeerFailed ? e : failure);
        }
    }

    void sendPacket(byte[] packet) throws IOException {
        stream.send(PACKET, 0, packet);
    }

    /** Returns the next packet of a pump. Without {@code waits}, the result is empty if none has arrived. */
    Optional<byte[]> receivePacket(boolean waits) throws IOException {
        if (waits) {
            stream.receive();
        } else if (!stream.receiveNow()) {
            return Optional.empty();
        }
        if (stream.type() != PACKET) {
            throw new IOException("received " + received(JobMessage.class) + " instead of a packet");
        }
        return Optional.of(stream.payload());
    }

    /** Sends a scratch file, and returns its digest. Another job of the user may have removed the file meanwhile. */
    Optional<String> sendFile(UserAgent agent, String path) throws IOException {
        int fd = agent.tryRead(path, O_NONBLOCK);
        if (fd == -Errno.ENOENT) {
            send(new JobMessage.FileEnd(-1));
            return Optional.empty();
        }
        FileDigest digest = new FileDigest();
        long size = sendAndClose((int) Kernel.check(fd, "reading " + path + " as the job's user"), Optional.of(digest));
        return Optional.of(digest.value(size));
    }

    /** Sends the content of an open file, without its holes. */
    void sendAndClose(int fd) throws IOException {
        long unusedSize = sendAndClose(fd, Optional.empty());
    }

    private long sendAndClose(int fd, Optional<FileDigest> digest) throws IOException {
        try {
            long size = FileStatus.of(fd).size();
            for (PageRun run : SharedPages.contentRuns(fd, 0, size)) {
                sendRange(fd, run.start(), Math.min(size, run.end()), digest);
            }
            send(new JobMessage.FileEnd(size));
            return size;
        } finally {
            Descriptors.close(fd);
        }
    }

    /** Sends the content of a file through the job's own descriptor. A search for holes would change its offset. */
    void sendWithHoles(int fd) throws IOException {
        long size = FileStatus.of(fd).size();
        sendRange(fd, 0, size, Optional.empty());
        send(new JobMessage.FileEnd(size));
    }

    private void sendRange(int fd, long start, long end, Optional<FileDigest> digest) throws IOException {
        NativeMemory content = frame();
        for (long offset = start; offset < end; ) {
            long wanted = Math.min(CONTENT_BYTES, end - offset);
            long got = Kernel.check(
                    Kernel.call(Nr.PREAD64, fd, content.at(FrameHeader.BYTES), wanted, offset),
                    "reading a file of the job");
            if (got == 0) {
                return;
            }
            if (digest.isPresent()) {
                digest.get().add(offset, content.buffer().slice(FrameHeader.BYTES, (int) got));
            }
            sendFrame(offset, (int) got);
            offset += got;
            contentBytes += got;
        }
    }

    private NativeMemory frame() {
        if (frame == null) {
            frame = new NativeMemory(FrameHeader.BYTES + CONTENT_BYTES);
        }
        return frame;
    }

    private void sendFrame(long offset, int length) throws IOException {
        Bandwidth.OF_NODE.await(length);
        stream.send(CONTENT, offset, frame(), length);
    }

    /** Sends a part of a file. */
    void sendContent(long offset, ByteBuffer bytes) throws IOException {
        frame().buffer().put(FrameHeader.BYTES, bytes, 0, bytes.limit());
        sendFrame(offset, bytes.limit());
    }

    /** Returns the number of bytes of files that were sent. */
    long contentBytes() {
        return contentBytes;
    }

    /** Writes the next content into an open file. Returns false if the sender's file no longer exists. */
    boolean receiveFile(int fd) throws IOException {
        String action = "writing a copy of a file of the job";
        for (stream.receive(); stream.type() == CONTENT; stream.receive()) {
            for (long done = 0; done < stream.length(); ) {
                done += Kernel.check(
                        Kernel.call(
                                Nr.PWRITE64,
                                fd,
                                stream.payloadAddress() + done,
                                stream.length() - done,
                                stream.sequence() + done),
                        action);
            }
        }
        long size = received(JobMessage.FileEnd.class).size();
        return size >= 0 && Kernel.check(Kernel.call(Nr.FTRUNCATE, fd, size), action) == 0;
    }

    /** Drops the rest of a content that {@link #receiveFile} could not write. */
    void skipRestOfFile() throws IOException {
        while (stream.type() == CONTENT) {
            stream.receive();
        }
    }

    @Override
    public void close() {
        stream.close();
    }
}
