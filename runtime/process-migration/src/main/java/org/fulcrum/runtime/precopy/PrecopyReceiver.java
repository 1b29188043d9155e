package org.fulcrum.runtime.precopy;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.linux.memory.Adoption;
import org.fulcrum.runtime.linux.memory.StagedMemory;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.platform.AreaPages;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.wire.AreaFields;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.ImageCodec;
import org.fulcrum.runtime.wire.StreamServer;
import org.fulcrum.runtime.wire.Wire;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The target's end of the rounds of one move. Each connection is served on its own thread. Thread-safe. */
public final class PrecopyReceiver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PrecopyReceiver.class);
    private static final int PEER_TIMEOUT_MILLIS = 15_000;

    private final StreamServer server;
    private final Target target;
    private final String token;
    private final Map<Integer, StagedMemory> memories = new ConcurrentHashMap<>();
    private final Map<Integer, Long> bytesById = new HashMap<>();
    private final Set<FrameStream> streams = ConcurrentHashMap.newKeySet();
    private volatile boolean isOpen = true;

    /** The processes that receive the pages. Never called by two threads at a time. */
    public interface Target {
        /** Prepares the process with a number. */
        StagedMemory stage(int id) throws IOException;

        /** Fails if this node has no room for all processes with this much memory. */
        void admit(long bytes) throws IOException;
    }

    /** Lets one node connect, until this object is closed. */
    public PrecopyReceiver(StreamServer server, Identity source, Target target) {
        this.server = server;
        this.target = target;
        token = server.issueLastingToken(Frames.PURPOSE_PRECOPY, source, this::serve);
    }

    /** Returns the token with which the source connects. */
    public String token() {
        return token;
    }

    private void serve(FrameStream stream) {
        streams.add(stream);
        try (stream) {
            stream.limit(ImageCodec.MAX_BYTES);
            stream.socket().peerTimeout(PEER_TIMEOUT_MILLIS);
            while (isOpen && streams.size() <= PrecopySender.MAX_STREAMS) {
                stream.receive();
                handleOrFail(stream);
            }
        } catch (IOException ended) {
            LOG.debug("a connection for pre-copied pages has ended: {}", ended.getMessage());
        } finally {
            streams.remove(stream);
        }
    }

    private void handleOrFail(FrameStream stream) throws IOException {
        try {
            switch (stream.type()) {
                case PrecopyFrames.AREAS ->
                    stream.send(arrange((int) stream.sequence(), AreaFields.read(stream.reader())), 0, new byte[0]);
                case PrecopyFrames.PAGES -> store(stream);
                case PrecopyFrames.FLUSH -> stream.send(PrecopyFrames.DONE, 0, new byte[0]);
                default -> throw new IOException("unexpected frame of type " + stream.type());
            }
        } catch (IOException | RuntimeException e) {
            stream.send(PrecopyFrames.FAILED, 0, Wire.text(Failures.describe(e)));
            throw new IOException(e);
        }
    }

    private synchronized int arrange(int id, AreaPages existing) throws IOException {
        if (!isOpen) {
            throw new IOException("the move has ended");
        }
        bytesById.put(id, existing.pages().bytes());
        target.admit(bytesById.values().stream().mapToLong(Long::longValue).sum());
        try {
            StagedMemory memory = memories.get(id);
            if (memory == null) {
                memory = target.stage(id);
                memories.put(id, memory);
            }
            memory.arrange(existing);
            return PrecopyFrames.DONE;
        } catch (KernelException refused) {
            LOG.debug("the memory of process {} travels in the pause", id, refused);
            return PrecopyFrames.DECLINED;
        }
    }

    private void store(FrameStream frame) throws IOException {
        StagedMemory memory = memories.get((int) frame.sequence());
        int tableEnd = frame.length() - Long.BYTES;
        long count = frame.payloadLong(tableEnd);
        if (memory == null || count < 0 || count > tableEnd / PrecopyFrames.RANGE_BYTES) {
            throw new IOException("received pages that were not announced");
        }
        int table = tableEnd - (int) count * PrecopyFrames.RANGE_BYTES;
        long offset = 0;
        for (int at = table; at < tableEnd; at += PrecopyFrames.RANGE_BYTES) {
            long bytes = frame.payloadLong(at + Long.BYTES);
            if (bytes < 0 || bytes > table - offset) {
                throw new IOException("a frame lacks the pages that it lists");
            }
            memory.write(frame.payloadLong(at), frame.payloadAddress() + offset, bytes);
            offset += bytes;
        }
    }

    /** Ends the rounds. Returns the work with which a process takes over its pages. */
    public synchronized Adoption adopt(int id, CapturedProcess captured) throws IOException {
        endRounds();
        StagedMemory memory = memories.remove(id);
        if (memory == null && !captured.kept().areas().isEmpty()) {
            throw new IOException("the image lists copied pages that have not arrived");
        }
        return memory == null ? Adoption.NONE : memory.adopt(captured);
    }

    /**
     * Ends the rounds, and returns the memories by the numbers of their processes. They are closed with this object.
     */
    public synchronized Map<Integer, StagedMemory> memories() {
        endRounds();
        return Map.copyOf(memories);
    }

    /** Ends the rounds, and frees the pages in processes that outlive a failed move. */
    public synchronized void discard() {
        endRounds();
        memories.values().forEach(StagedMemory::discard);
        memories.clear();
    }

    /** Ends the connections. No process gets a further call. */
    public synchronized void endRounds() {
        isOpen = false;
        server.revokeToken(token);
        streams.forEach(FrameStream::cut);
    }

    @Override
    public synchronized void close() {
        endRounds();
        memories.values().forEach(StagedMemory::close);
        memories.clear();
    }
}
