package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.fulcrum.postal.codec.FrameHeader;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.image.Content;
import org.fulcrum.runtime.job.image.Entries;
import org.fulcrum.runtime.job.image.ImageReader;
import org.fulcrum.runtime.job.image.ImageWriter;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.sys.Bandwidth;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.wire.ImageCodec;
import org.fulcrum.runtime.wire.RecordCodec;
import org.jspecify.annotations.Nullable;

/** A connection that carries {@link JobMessage}s and the entries of an image. Used by one thread. */
public final class JobLink implements ImageWriter, ImageReader, AutoCloseable {
    /** Timeout for an answer while a job is frozen, in milliseconds. */
    public static final int STEP_TIMEOUT_MILLIS = 30_000;

    private static final int MESSAGE = 1;

    /** Type of a frame with bytes of a file. Its sequence is their offset. */
    private static final int CONTENT = 2;

    /** Type of a frame with a packet of a pump. */
    private static final int PACKET = 3;

    private static final int CONTENT_BYTES = 256 << 10;

    private final FrameStream stream;
    private @Nullable NativeMemory frame;

    private volatile boolean isWaiting;

    /** Thrown when the other node has answered with {@link JobMessage.Failed}. */
    public static final class PeerFailed extends IOException {
        private static final long serialVersionUID = 1L;

        PeerFailed(String cause) {
            super(cause);
        }
    }

    public JobLink(FrameStream stream) {
        this.stream = stream;
        stream.limit(ImageCodec.MAX_BYTES);
        stream.socket().timeout(STEP_TIMEOUT_MILLIS);
    }

    public FrameStream stream() {
        return stream;
    }

    public void send(JobMessage message) throws IOException {
        stream.send(MESSAGE, 0, RecordCodec.encode(JobMessage.class, message));
    }

    public <T extends JobMessage> T receive(Class<T> expected) throws IOException {
        isWaiting = true;
        try {
            stream.receive();
        } finally {
            isWaiting = false;
        }
        return received(expected);
    }

    /** Waits for a message without a timeout. Checks a condition every second, and fails if it is false. */
    public JobMessage receiveWhile(BooleanSupplier isWanted) throws IOException {
        while (!stream.receiveNow()) {
            if (!isWanted.getAsBoolean()) {
                throw new IOException("the job has ended");
            }
            FileCalls.awaitEvents(stream.socket().fd(), -1, 1_000);
        }
        return received(JobMessage.class);
    }

    private boolean isOffer() throws IOException {
        return RecordCodec.kindOf(stream.reader()).equals(JobMessage.Offer.class.getSimpleName());
    }

    /** Answers the offer that belongs to a greeting. Does not decode the offer, whose fields may be unknown. */
    public void refuseOffer(Reason blocker) throws IOException {
        if (!isOffer()) {
            stream.receive();
        }
        send(new JobMessage.Answer(List.of(blocker), List.of()));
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

    public <T extends JobMessage> T ask(JobMessage question, Class<T> answer) throws IOException {
        send(question);
        return receive(answer);
    }

    /** Sends the state of a move, and returns the state of the other node. */
    JobHandover report(MoveRecord record) throws IOException {
        return ask(new JobMessage.Report(record.moveId(), record.state()), JobMessage.Report.class)
                .state();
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

    public void sendPacket(byte[] packet) throws IOException {
        stream.send(PACKET, 0, packet);
    }

    /** Returns the next packet of a pump. Without {@code waits}, the result is empty if none has arrived. */
    public Optional<byte[]> receivePacket(boolean waits) throws IOException {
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

    @Override
    public void writeRecord(String name, byte[] bytes) throws IOException {
        send(new JobMessage.Entry(name, bytes));
    }

    @Override
    public byte[] readRecord(String name) throws IOException {
        JobMessage.Entry entry = receive(JobMessage.Entry.class);
        Entries.require(name, entry.name());
        return entry.bytes();
    }

    @Override
    public void writeContent(String name, Content content) throws IOException {
        for (PageRun run : content.ranges()) {
            for (long offset = run.start(); offset < run.end(); ) {
                int wanted = (int) Math.min(CONTENT_BYTES, run.end() - offset);
                int got = content.read(offset, frame().at(FrameHeader.BYTES), wanted);
                sendFrame(offset, got);
                offset = got < wanted ? run.end() : offset + got;
            }
        }
        send(new JobMessage.FileEnd(content.size(), name));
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

    /** Files outside an image have the empty name. */
    @Override
    public long readContent(String name, Content.Sink sink) throws IOException {
        for (stream.receive(); stream.type() == CONTENT; stream.receive()) {
            sink.write(stream.sequence(), stream.payloadAddress(), stream.length());
        }
        JobMessage.FileEnd end = received(JobMessage.FileEnd.class);
        Entries.require(name, end.name());
        return end.size();
    }

    /** Drops the rest of a content that {@link #readContent} could not write. */
    public void skipRestOfFile() throws IOException {
        while (stream.type() == CONTENT) {
            stream.receive();
        }
    }

    @Override
    public void close() {
        stream.close();
    }
}
