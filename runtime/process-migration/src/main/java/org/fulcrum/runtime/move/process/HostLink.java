package org.fulcrum.runtime.move.process;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.abi.VdsoImage;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.core.precopy.MemoryUse;
import org.fulcrum.runtime.core.residency.ResidencyMachine.HostMessage;
import org.fulcrum.runtime.home.DeputyLoop;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.trace.HomeVdso;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.HomecomingCause;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.precopy.Precopy;
import org.fulcrum.runtime.precopy.PrecopyStatus;
import org.fulcrum.runtime.precopy.WriteSampler;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.ImageCodec;
import org.fulcrum.runtime.wire.StreamServer;
import org.fulcrum.runtime.wire.Wire;
import org.jspecify.annotations.Nullable;

/**
 * The home node's end of the stream to a host. Once a deputy loop reads the stream, the loop passes on the frames about
 * moves. Before that, this class reads the frames itself.
 */
public final class HostLink implements DeputyLoop.Listener, AutoCloseable {
    /** Timeout for each step of a move except the page transfer, in milliseconds. */
    public static final long STEP_TIMEOUT_MILLIS = 20_000;

    private static final String HOST_FAILED = "host-failed";
    private static final int THAW_ATTEMPTS = 3;
    private static final long POLL_MILLIS = 10;
    private static final long MEASURE_TIMEOUT_MILLIS = 3_000;
    private static final HomecomingCause UNKNOWN_CAUSE = HomecomingCause.of("an unknown cause");

    private final String node;
    private final ReattachAddress reattachAddress;
    private final FrameStream stream;
    private final Events events;
    private final LinkedBlockingQueue<Frame> answers = new LinkedBlockingQueue<>();
    private volatile boolean readByLoop;
    private volatile String breakCause = "";
    private volatile HomecomingCause homeCause = UNKNOWN_CAUSE;
    private volatile int endStatus;
    private volatile int protocol = NodeRelease.CURRENT.maxProtocol();
    private volatile CompletableFuture<byte[]> measurement = CompletableFuture.completedFuture(new byte[0]);
    private volatile VdsoImage vdso = HomeVdso.localImage();
    private long lastOrder;

    /** Receives the events that a host reports without a request. */
    public interface Events {
        /** Called when the program must return home. */
        void needHome(HostLink link, HomecomingCause cause);

        /** Called when the body has ended; {@code status} is a status word of wait(2). */
        void bodyEnded(HostLink link, int status);

        /** Called when the deputy has ended. */
        void deputyEnded(HostLink link);

        /** Called when the stream to the host has broken. */
        void connectionLost(HostLink link, String cause);
    }

    /**
     * A received frame that {@link #await} may be waiting for.
     *
     * @param type type of the frame; -1 if the stream broke
     * @param order number of the order that the frame answers
     * @param payload content of the frame
     */
    record Frame(int type, long order, byte[] payload) {}

    private static final int BROKEN = -1;

    /**
     * Address at which the home node can reach a body again after losing the stream.
     *
     * @param host address of the host's stream port
     * @param port number of the host's stream port
     * @param token token for reconnecting, valid as long as the body lives; empty until the host has sent a token
     */
    public record ReattachAddress(String host, int port, String token) {
        /** Returns whether the token does not name its issuer. */
        public boolean lacksIssuer() {
            return !token.isEmpty() && !token.contains("@");
        }
    }

    public HostLink(String node, ReattachAddress reattachAddress, FrameStream stream, Events events) {
        this.node = node;
        this.reattachAddress = reattachAddress;
        this.stream = stream;
        this.events = events;
        stream.limit(ImageCodec.MAX_BYTES);
    }

    /** Returns the name of the host. */
    public String node() {
        return node;
    }

    /** Returns the address for reconnecting to the body, with the given token. */
    public ReattachAddress reattachAddress(String token) {
        return new ReattachAddress(reattachAddress.host(), reattachAddress.port(), token);
    }

    public FrameStream stream() {
        return stream;
    }

    /** Sets the version of the protocol in which the host serves the body. */
    public void setProtocol(int version) {
        protocol = version;
    }

    /**
     * Returns the vdso that the body expects. That is the vdso of this node, unless the body was away while its job
     * moved.
     */
    public VdsoImage vdso() {
        return vdso;
    }

    public void setVdso(VdsoImage ofBody) {
        vdso = ofBody;
    }

    /** Lets a node claim the stopped body. Returns the token for that claim. */
    public String offerBody(String nextHome) throws MoveFailed {
        send(Frames.OFFER_BODY, Wire.text(nextHome));
        return text(await(Frames.BODY_OFFERED, STEP_TIMEOUT_MILLIS));
    }

    /** Returns whether this release speaks the protocol of the host. Otherwise, the program can only come home. */
    public boolean hasCommonProtocol() {
        return NodeRelease.CURRENT.speaks(protocol);
    }

    /** Sets whether a deputy loop reads the stream. */
    public void readByLoop(boolean byLoop) {
        readByLoop = byLoop;
    }

    /** Sends an order to the host. Later calls of {@link #await} wait for the answer to this order. */
    public void send(int type, byte[] payload) throws MoveFailed {
        try {
            stream.send(type, ++lastOrder, payload);
        } catch (IOException e) {
            throw new MoveFailed("stream-broken", "lost the connection to " + node + ": " + e.getMessage());
        }
    }

    /**
     * Fails if the host is known to be gone. Called directly before a commit, because such a host must not get the only
     * live copy.
     */
    public void failIfHostGone() throws MoveFailed {
        if (stream.socket().peerGone()) {
            throw new MoveFailed("stream-broken", node + " has closed the connection");
        }
    }

    /**
     * Waits for a frame of this type that answers the latest order, and returns its payload. Fails if the host reports
     * an error, the stream breaks, or the timeout expires. Skips late answers to earlier orders.
     */
    public byte[] await(int type, long timeoutMillis) throws MoveFailed {
        long deadline = System.nanoTime() + timeoutMillis * 1_000_000;
        while (true) {
            Frame frame = nextFrame(deadline - System.nanoTime(), type);
            if (answersLastOrder(frame) && frame.type() == type) {
                return frame.payload();
            }
        }
    }

    /** Fails if the frame reports an error of the latest order, or the end of the stream. */
    private boolean answersLastOrder(Frame frame) throws MoveFailed {
        if (frame.type() == BROKEN) {
            throw new MoveFailed("stream-broken", "lost the connection to " + node + ": " + text(frame.payload()));
        }
        if (frame.order() == lastOrder && frame.type() == Frames.FAILED) {
            throw new MoveFailed(HOST_FAILED, node + " failed at " + text(frame.payload()));
        }
        return frame.order() == lastOrder;
    }

    /**
     * Makes the host copy the memory of the running body to another node. Returns when the rounds have ended, or the
     * observer ends them. A deputy loop must read the stream.
     */
    public void copyWhileRunning(
            String host,
            int port,
            String token,
            MoveTiming timing,
            long maxBytesWithoutRounds,
            Precopy.Observer observer)
            throws MoveFailed, IOException {
        send(
                Frames.PRECOPY,
                Wire.writer()
                        .putString(host)
                        .putInt(port)
                        .putString(token)
                        .putLong(timing.pauseMillis())
                        .putLong(timing.withinMillis())
                        .putLong(maxBytesWithoutRounds)
                        .payload());
        PrecopyStatus status = PrecopyStatus.NONE;
        long lastNanos = System.nanoTime();
        for (boolean hasEnded = false; observer.continues(status) && !hasEnded; ) {
            Frame frame = pollLoop(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
            if (frame != null && answersLastOrder(frame)) {
                status = PrecopyStatus.decode(new FrameReader(frame.payload()));
                hasEnded = frame.type() == Frames.PRECOPIED;
                lastNanos = System.nanoTime();
            } else if (System.nanoTime() - lastNanos > TimeUnit.MILLISECONDS.toNanos(3 * STEP_TIMEOUT_MILLIS)) {
                throw new MoveFailed("timeout", node + " reports no progress of the copy");
            }
        }
    }

    /** Asks the host how the body uses its memory. Empty if it does not answer within 3 s. Callable from any thread. */
    public Optional<MemoryUse> measure() {
        try {
            if (measurement.isDone() && hasCommonProtocol()) {
                measurement = new CompletableFuture<byte[]>()
                        .completeOnTimeout(new byte[0], MEASURE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
                stream.send(Frames.MEASURE, 0, new byte[0]);
            }
            return Optional.of(WriteSampler.decode(new FrameReader(measurement.join())));
        } catch (IOException noAnswer) {
            return Optional.empty();
        }
    }

    /** Returns why the program last had to come home. */
    public HomecomingCause homeCause() {
        return homeCause;
    }

    private Frame nextFrame(long nanos, int type) throws MoveFailed {
        if (readByLoop) {
            return nextFromLoop(nanos, type);
        }
        try {
            stream.socket().timeout(Math.max(1, nanos / 1_000_000));
            stream.receive();
            stream.socket().timeout(0);
            int received = stream.type();
            byte[] payload = stream.payload();
            if (received == Frames.EXITED || received == Frames.NEED_HOME) {
                control(received, stream.sequence(), payload);
            }
            return new Frame(received, stream.sequence(), payload);
        } catch (IOException e) {
            throw new MoveFailed(
                    "stream-broken", "no answer from " + node + " (expected frame " + type + "): " + e.getMessage());
        }
    }

    private Frame nextFromLoop(long nanos, int type) throws MoveFailed {
        Frame frame = pollLoop(nanos);
        if (frame == null) {
            throw new MoveFailed("timeout", node + " did not answer in time (expected frame " + type + ")");
        }
        return frame;
    }

    private @Nullable Frame pollLoop(long nanos) throws MoveFailed {
        try {
            return answers.poll(Math.max(1, nanos), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MoveFailed("interrupted", "interrupted while waiting for " + node);
        }
    }

    private static String text(byte[] payload) {
        try {
            return Wire.text(payload);
        } catch (IOException e) {
            return "an unknown step";
        }
    }

    @Override
    public void control(int type, long sequence, byte[] payload) {
        switch (type) {
            case Frames.NEED_HOME -> requestHomecoming(homecomingCause(payload));
            case Frames.MEASURED -> measurement.complete(payload);
            case Frames.EXITED -> {
                endStatus = status(payload);
                reportEvent(HostMessage.BODY_ENDED);
            }
            default -> answers.add(new Frame(type, sequence, payload));
        }
    }

    /** Brings the program home from this host, now or after its current move. */
    public void requestHomecoming(HomecomingCause cause) {
        homeCause = cause;
        reportEvent(HostMessage.NEEDS_HOME);
    }

    private HomecomingCause homecomingCause(byte[] payload) {
        try {
            return Wire.homecomingCause(new FrameReader(payload));
        } catch (IOException e) {
            return UNKNOWN_CAUSE;
        }
    }

    /** Passes an event to the listener again, with the details that the host reported last. */
    void reportEvent(HostMessage event) {
        switch (event) {
            case NEEDS_HOME -> events.needHome(this, homeCause);
            case BODY_ENDED -> events.bodyEnded(this, endStatus);
            case STREAM_BROKEN -> events.connectionLost(this, breakCause);
        }
    }

    private static int status(byte[] payload) {
        try {
            return new FrameReader(payload).int32();
        } catch (IOException e) {
            return 0;
        }
    }

    @Override
    public void deputyEnded() {
        answers.add(new Frame(BROKEN, 0, Wire.text("the process ended")));
        events.deputyEnded(this);
    }

    @Override
    public void streamBroken(IOException cause) {
        breakCause = String.valueOf(cause.getMessage());
        answers.add(new Frame(BROKEN, 0, Wire.text(breakCause)));
        reportEvent(HostMessage.STREAM_BROKEN);
    }

    /**
     * Stops the body on the host, and returns its captured image.
     *
     * @param pid pid of the deputy
     * @param missing paths of files that the target node does not have
     * @param before the image with which the process went to the host
     */
    public CapturedProcess stopBody(int pid, Collection<String> missing, ProcessImage before, StreamServer server)
            throws MoveFailed {
        send(Frames.STOP, Wire.texts(List.copyOf(missing)));
        try {
            FrameReader image = new FrameReader(await(Frames.IMAGE, STEP_TIMEOUT_MILLIS));
            CapturedProcess sent = ImageCodec.capturedProcess(image);
            return sent.with(HostImage.checked(pid, sent.image(), before, server.isFromOtherSite(stream)));
        } catch (IOException e) {
            throw new MoveFailed("bad-image", node + " sent an unreadable image of the process: " + e.getMessage());
        }
    }

    /**
     * Orders the host to open the connection for SEND_PAGES. Called before the body stops, because a handshake is slow.
     */
    public void connectPages(String host, int port, String token) throws MoveFailed {
        send(
                Frames.CONNECT_PAGES,
                Wire.writer().putString(host).putInt(port).putString(token).payload());
        await(Frames.PAGES_CONNECTED, STEP_TIMEOUT_MILLIS);
    }

    /** Orders the host to send the pages to the target of {@link #connectPages}. */
    public void sendPages() throws MoveFailed {
        send(Frames.SEND_PAGES, new byte[0]);
    }

    /** Orders the host to resume the body. Repeats the order if the host reports an error. */
    void thawBody() throws MoveFailed {
        for (int attempt = 1; ; attempt++) {
            try {
                send(Frames.THAW, new byte[0]);
                await(Frames.THAWED, STEP_TIMEOUT_MILLIS);
                return;
            } catch (MoveFailed e) {
                if (attempt == THAW_ATTEMPTS || !e.reason().code().equals(HOST_FAILED)) {
                    throw e;
                }
            }
        }
    }

    /** Informs the host that its body is no longer needed, and closes the stream. */
    public void release() {
        try {
            stream.send(Frames.RELEASE, 0, new byte[0]);
        } catch (IOException gone) {
            // the host is gone, or will end the body after 300 s without its home
        }
        close();
    }

    @Override
    public void close() {
        stream.close();
    }
}
