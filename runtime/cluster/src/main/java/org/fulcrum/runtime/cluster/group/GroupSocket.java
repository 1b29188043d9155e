package org.fulcrum.runtime.cluster.group;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.fulcrum.runtime.security.Identity;
import org.jspecify.annotations.Nullable;

/**
 * A connection of the group. JGroups sends all messages on one thread, and closes connections during a change of the
 * view. So connecting, writing and closing never wait for the peer. The connection and its TLS handshake are made on
 * their own thread, and writes go through a {@link SendQueue}.
 */
final class GroupSocket extends Socket {
    /** Timeout for connecting and for the whole handshake. */
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(15);

    /**
     * Timeout for a connection on which nothing arrives, in milliseconds. Members send a heartbeat every 2 s. After an
     * outage, TCP may wait 2 minutes before it sends again, and JGroups refuses a second connection meanwhile.
     */
    private static final int SILENCE_MILLIS = 12_000;

    /** JGroups reads each connection on one thread, and does not report from which socket a message has come. */
    private static final ThreadLocal<GroupSocket> LAST_READ = new ThreadLocal<>();

    private final Optional<GroupTls> tls;
    private final Predicate<InetAddress> mayBeSilent;
    private final CompletableFuture<InputStream> established = new CompletableFuture<>();
    private final SendQueue output = new SendQueue(this::abort);
    private volatile @Nullable SSLSocket layer;
    private volatile @Nullable InetSocketAddress destination;

    /** The thread on which the TLS layer takes the plain streams of this socket. */
    private volatile @Nullable Thread layeringThread;

    /**
     * Creates an unconnected socket. {@code tls} is empty with {@code security=off}. {@code mayBeSilent} selects the
     * peers that send no heartbeats.
     */
    GroupSocket(Optional<GroupTls> tls, Predicate<InetAddress> mayBeSilent) {
        this.mayBeSilent = mayBeSilent;
        this.tls = tls;
    }

    /** Returns the socket from which the current thread has read last. */
    static Optional<GroupSocket> ofCurrentThread() {
        return Optional.ofNullable(LAST_READ.get());
    }

    /** Starts to connect. If that fails, this socket is closed. */
    @Override
    public void connect(SocketAddress peer, int timeoutMillis) {
        destination = (InetSocketAddress) peer;
        startHandshake(timeoutMillis, () -> {});
    }

    /** Starts the handshake of an accepted connection. If the handshake fails, this socket is closed. */
    void accepted(Runnable onSuccess) {
        startHandshake(0, onSuccess);
    }

    private void startHandshake(int connectMillis, Runnable onSuccess) {
        CompletableFuture<?> unusedTimer = established
                .orTimeout(HANDSHAKE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((input, failed) -> {
                    if (failed != null) {
                        abort();
                    }
                });
        Thread.ofVirtual().name("group handshake").start(() -> {
            try {
                if (destination != null) {
                    super.connect(destination, connectMillis);
                }
                setTcpNoDelay(true);
                setSoTimeout(SILENCE_MILLIS);
                openStreams();
                onSuccess.run();
            } catch (IOException failed) {
                fail(failed);
            }
        });
    }

    private void openStreams() throws IOException {
        if (tls.isEmpty()) {
            output.open(super.getOutputStream());
            established.complete(super.getInputStream());
            return;
        }
        layeringThread = Thread.currentThread();
        SSLSocket encrypted = tls.get().credentials().newSocket(this, destination != null);
        layeringThread = null;
        encrypted.startHandshake();
        tls.get().member(encrypted.getSession());
        layer = encrypted;
        output.open(encrypted.getOutputStream());
        established.complete(encrypted.getInputStream());
    }

    /** Returns true as soon as connecting has begun. */
    @Override
    public boolean isConnected() {
        return destination != null || super.isConnected();
    }

    @Override
    public InetAddress getInetAddress() {
        InetSocketAddress peer = destination;
        return peer != null ? peer.getAddress() : super.getInetAddress();
    }

    @Override
    public int getPort() {
        InetSocketAddress peer = destination;
        return peer != null ? peer.getPort() : super.getPort();
    }

    /** Returns the peer of an encrypted connection, if its certificate is still accepted. */
    Identity peer() throws IOException {
        return tls.orElseThrow().member(Objects.requireNonNull(layer).getSession());
    }

    /** Closes this socket. Logs the error, unless the peer has only gone away. */
    void fail(IOException error) {
        if (error instanceof SSLException && !(error.getCause() instanceof IOException) && !isClosed()) {
            tls.orElseThrow().refusals().refused(getInetAddress().getHostAddress(), cause(error));
        }
        abort();
    }

    /** Returns why a handshake has failed, in words for administrators. */
    static String cause(IOException error) {
        String text = String.valueOf(
                error.getCause() instanceof CertificateException refused ? refused.getMessage() : error.getMessage());
        if (text.contains("unrecognized SSL message") || text.contains("plaintext")) {
            return "the peer does not speak TLS; it may have security=off, or run release 0.0";
        }
        return text.contains("Received fatal alert")
                ? "the peer refuses the certificate of this member; it may have another CA, see its log"
                : text;
    }

    /** Closes this socket at once. Waiting bytes are dropped. */
    void abort() {
        try {
            super.close();
        } catch (IOException alreadyBroken) {
            // the descriptor is closed in any case
        }
        established.cancel(false);
    }

    /** Closes this socket after the waiting bytes are sent. Does not wait. */
    @Override
    public void close() {
        output.close();
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return Thread.currentThread().equals(layeringThread) ? super.getInputStream() : new Input();
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        return Thread.currentThread().equals(layeringThread) ? super.getOutputStream() : output;
    }

    private final class Input extends InputStream {
        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            LAST_READ.set(GroupSocket.this);
            try {
                return awaitBytes(bytes, offset, length);
            } catch (CompletionException | CancellationException failed) {
                throw new SocketException("the connection was not established", failed);
            } catch (SSLException | SocketTimeoutException failed) {
                fail(failed);
                throw new SocketException("the connection has failed", failed);
            }
        }

        private int awaitBytes(byte[] bytes, int offset, int length) throws IOException {
            while (true) {
                try {
                    return established.join().read(bytes, offset, length);
                } catch (SocketTimeoutException silent) {
                    if (!mayBeSilent.test(getInetAddress())) {
                        throw silent;
                    }
                }
            }
        }
    }
}
