package org.fulcrum.runtime.guest.link;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.core.residency.HostedBody;
import org.fulcrum.runtime.guest.marshal.CallMarshal;
import org.fulcrum.runtime.guest.marshal.LargeTransfer;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.linux.net.CallChannel;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.sys.ActiveTimeouts;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.security.PeerWatches;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.ImageCodec;
import org.fulcrum.runtime.wire.StreamServer;
import org.fulcrum.runtime.wire.Wire;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connection of a body to its home node. The connection uses one stream until the stream breaks. If the body is running
 * then, a restarted runtime of the home node can open a new stream. Calls made in the meantime wait. Thread-safe.
 */
public final class HomeLink {
    private static final Logger LOG = LoggerFactory.getLogger(HomeLink.class);

    private static final long FIRST_CONNECTION = 0;

    private final LinkedBody guest;
    private final HostedBody residency;
    private final StreamServer server;
    private final ReadAheadBuffer readAhead = new ReadAheadBuffer(System::nanoTime);
    private final AtomicBoolean awaitsExpiry = new AtomicBoolean();
    private final HomeRequests requests =
            new HomeRequests(cause -> trySend(Frames.NEED_HOME, 0, Wire.homecomingCause(cause)));
    private final String token;
    private volatile FrameStream stream;
    private volatile StreamReader reader;

    /** The present home node, if the job of the body has moved. */
    private Optional<NextHome> laterHome = Optional.empty();

    private Optional<NextHome> offeredTo = Optional.empty();

    /** Creates the connection with its first stream. */
    public HomeLink(LinkedBody guest, HostedBody residency, StreamServer server, FrameStream first) {
        this.guest = guest;
        this.residency = residency;
        this.server = server;
        stream = first;
        reader = reader(first, FIRST_CONNECTION);
        token = server.issueLastingToken(
                Frames.PURPOSE_REATTACH, server.holderAt(first), next -> reattach(Optional.empty(), next));
    }

    private StreamReader reader(FrameStream source, long connectionNumber) {
        source.limit(ImageCodec.MAX_BYTES);
        return new StreamReader(source, () -> handleFrame(source, connectionNumber));
    }

    private void handleFrame(FrameStream source, long connectionNumber) throws IOException {
        if (!residency.acceptsOrdersFrom(connectionNumber)) {
            return;
        }
        readAhead.noteFrame(source);
        if (source.type() == Frames.STOP) {
            readAhead.end(source); // the program may continue on another node
        }
        if (source.type() != Frames.READ_AHEAD) {
            guest.handleFrame(source, connectionNumber);
        } else if (!awaitsExpiry.getAndSet(true)) {
            try {
                Thread.ofPlatform().daemon().name("read-ahead " + guest.key()).start(this::endReadAheadOnExpiry);
            } catch (OutOfMemoryError noThread) {
                awaitsExpiry.set(false);
                readAhead.end(source); // the program continues with forwarded reads
            }
        }
    }

    /** Reports the offset even if the program makes no further call, because /proc shows the offset to others. */
    private void endReadAheadOnExpiry() {
        do {
            LockSupport.parkNanos(ReadAheadBuffer.LIFETIME_NANOS);
        } while (!readAhead.hasExpired());
        awaitsExpiry.set(false);
        try {
            readAhead.end(stream);
        } catch (IOException e) {
            LOG.debug("file offset of guest {} is sent after the reconnect: {}", guest.key(), e.getMessage());
        }
    }

    /** Returns the bytes that the home node has read ahead. */
    public ReadAheadBuffer readAhead() {
        return readAhead;
    }

    /** Frees the memory of large frames, as far as it is not in use. */
    public void shrinkBuffers() {
        reader.shrinkBuffers();
        readAhead.shrink();
    }

    /** Returns the current stream, or the last one if the home node is not connected. */
    public FrameStream stream() {
        return stream;
    }

    /** Returns the token with which a restarted home node can reconnect. */
    public String token() {
        return token;
    }

    /** Returns the process to which the body belongs. */
    public ProcessKey key() {
        return guest.key();
    }

    /**
     * Lets another node of the site become the home of the frozen body. The offer ends when the body resumes.
     *
     * @return the token with which that node can claim the body
     */
    public synchronized String offerTo(String site, String node) throws IOException {
        if (!residency.isFrozen()) {
            throw new IOException("the body is not frozen");
        }
        offeredTo.ifPresent(NextHome::close);
        NextHome next = new NextHome(
                server, site, node, residency.stopCount(), (from, opened) -> reattach(Optional.of(from), opened));
        offeredTo = Optional.of(next);
        return next.claimToken();
    }

    private synchronized void changeHome(Optional<NextHome> next) throws IOException {
        if (next.isEmpty()
                || !next.equals(offeredTo)
                || !residency.changeHome(next.get().stopsAtOffer())) {
            throw new IOException("the body has ended, or has another home node");
        }
        server.revokeToken(token);
        laterHome.ifPresent(NextHome::close);
        laterHome = next;
        offeredTo = Optional.empty();
        readAhead.forgetOffset();
        guest.changeHome(next.get().claim());
    }

    /** Returns the reader of the current stream. */
    public StreamReader reader() {
        return reader;
    }

    /** Returns the requests to take the program back. */
    public HomeRequests requests() {
        return requests;
    }

    /** Reads the first stream until it ends. If the body runs then, also waits for the reconnect timeout. */
    public void serve() {
        read(stream, reader, FIRST_CONNECTION);
    }

    private void read(FrameStream source, StreamReader sourceReader, long connectionNumber) {
        String cause = "the home node closed the connection";
        try {
            sourceReader.run();
        } catch (IOException e) {
            cause = String.valueOf(e.getMessage());
        } catch (RuntimeException | Error e) {
            LOG.warn(
                    LogEvent.INTERNAL_ERROR,
                    "handling a frame of guest {} failed, closing its connection",
                    guest.key(),
                    e);
            cause = String.valueOf(e.getMessage());
        } finally {
            source.close();
        }
        switch (residency.lineBroke(connectionNumber)) {
            case END -> guest.close();
            case WAIT -> {
                guest.lineBroke();
                LOG.warn(
                        LogEvent.HOME_DISCONNECTED,
                        "guest {} lost its home node: {}; waiting up to {} s for a reconnect",
                        guest.key(),
                        cause,
                        ActiveTimeouts.get().reconnect().toSeconds());
                awaitReconnect(source, connectionNumber);
            }
            case NOTHING -> {}
        }
    }

    /**
     * Waits until the timeout expires. A forbidden home node cannot reconnect, so its body ends at once. Runs on the
     * thread of the lost stream, because a full node may be unable to start another thread.
     */
    private void awaitReconnect(FrameStream lost, long lostConnection) {
        CountDownLatch forbidden = new CountDownLatch(1);
        try (PeerWatches.Watch _ = server.whenForbidden(lost, forbidden::countDown)) {
            if (forbidden.await(ActiveTimeouts.get().reconnect().toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn(
                        LogEvent.HOME_DISCONNECTED,
                        "the home node of guest {} is forbidden, not waiting any longer",
                        guest.key());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        guest.reconnectTimedOut(lostConnection);
    }

    /**
     * Accepts a new stream from a restarted or new home node, and reads it. Runs on the new stream's thread.
     *
     * @param from empty for the node that has sent the body
     */
    private void reattach(Optional<NextHome> from, FrameStream newStream) throws IOException {
        long connectionNumber = newStream.sequence();
        StreamReader newReader = replaceStream(from, newStream, connectionNumber);
        guest.lineBroke();
        LOG.info(LogEvent.HOME_RECONNECTED, "home node of guest {} reconnected", guest.key());
        guest.resendAfterReconnect();
        read(newStream, newReader, connectionNumber);
    }

    /**
     * Replaces the current stream. If two new streams arrive at the same time, the stream with the higher number
     * remains.
     */
    private synchronized StreamReader replaceStream(
            Optional<NextHome> from, FrameStream newStream, long connectionNumber) throws IOException {
        if (!from.equals(laterHome)) {
            changeHome(from);
        }
        if (!residency.reattach(connectionNumber)) {
            throw new IOException("the body has ended, or its home node has a newer connection to it");
        }
        FrameStream oldStream = stream;
        StreamReader oldReader = reader;
        StreamReader newReader = reader(newStream, connectionNumber);
        try {
            newStream.send(
                    Frames.REATTACHED,
                    0,
                    Wire.reattached(new Wire.Reattached(
                            residency.isFrozen(), NodeRelease.CURRENT.maxProtocol(), guest.vdso())));
        } catch (IOException e) {
            // The reader of this stream gets the same error.
            LOG.debug("no REATTACHED sent for guest {}: {}", guest.key(), e.getMessage());
        }
        reader = newReader;
        stream = newStream;
        oldStream.cut();
        oldReader.end();
        return newReader;
    }

    /** Sends a frame. */
    void send(int type, long sequence, byte[] payload) throws IOException {
        stream.send(type, sequence, payload);
    }

    /**
     * Sends a frame and ignores errors. A lost frame is repeated after the home node has reconnected, or is no longer
     * needed then.
     */
    public void trySend(int type, long sequence, byte[] payload) {
        try {
            send(type, sequence, payload);
        } catch (IOException e) {
            LOG.debug("frame of guest {} not sent to its home node: {}", guest.key(), e.getMessage());
        }
    }

    /**
     * Asks the home node to cancel the call of a thread.
     *
     * @param tid tid of the thread on the home node
     */
    public void cancelCall(int tid) {
        trySend(Frames.CANCEL, tid, new byte[0]);
    }

    /**
     * Asks the home node to create a mirror for a new thread.
     *
     * @param parent tid, on the home node, of the thread that creates the new thread
     */
    public void requestMirror(int parent) {
        trySend(Frames.NEED_MIRROR, parent, new byte[0]);
    }

    /** Informs the home node that a mirror is not needed. */
    public void dropMirror(int tid) {
        trySend(Frames.DROP_MIRROR, tid, new byte[0]);
    }

    /** Sends a call. If the home node is not connected, the call is sent after the home node has reconnected. */
    public void sendCall(long sequence, NativeMemory frame, int length) throws IOException {
        try {
            CallChannel channel = stream;
            readAhead.beforeCall(sequence, channel);
            channel.send(Frames.CALL, sequence, frame, length);
        } catch (IOException e) {
            if (!residency.isComplete()) {
                throw e;
            }
        }
    }

    /**
     * Sends a pending call again after a reconnect. The home node knows whether it has already received or executed the
     * call.
     */
    public void resendCall(long sequence, PendingCall call, CallMarshal marshal) throws IOException {
        LargeTransfer transfer = call.largeTransfer();
        if (transfer != null && transfer.hasProgress()) {
            sendCall(sequence, transfer.frame().memory(), transfer.frame().length());
            return;
        }
        long length = marshal.build(call.homeTid(), call.nr(), call.rule(), call.arguments());
        if (length > 0) {
            sendCall(sequence, marshal.frame().memory(), (int) length);
        }
    }

    /** Closes the connection. The home node cannot reconnect afterwards. */
    public synchronized void close() {
        server.revokeToken(token);
        laterHome.ifPresent(NextHome::close);
        offeredTo.ifPresent(NextHome::close);
        stream.cut();
        reader.end();
    }
}
