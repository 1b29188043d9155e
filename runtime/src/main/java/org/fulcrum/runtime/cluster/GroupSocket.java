package org.fulcrum.runtime.cluster;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.fulcrum.runtime.security.Identity;
import org.jgroups.util.Util;

/**
 * A TCP socket whose streams are encrypted. As with plain TCP, connecting, writing a little and closing do not wait for
 * the peer's program: the handshake has its own thread, and early writes wait in a buffer.
 */
final class GroupSocket extends Socket {
    /** Timeout for the whole handshake. */
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(15);

    /** JGroups reads each connection on one thread, and does not report from which socket a message has come. */
    private static final ThreadLocal<GroupSocket> LAST_READ = new ThreadLocal<>();

    private final GroupTls tls;
    private final CompletableFuture<SSLSocket> established = new CompletableFuture<>();
    private final Output output = new Output();

    /** False until the TLS layer has taken the plain streams of this socket. */
    private volatile boolean layered;

    GroupSocket(GroupTls tls) {
        this.tls = tls;
    }

    /** Returns the socket from which the current thread has read last. */
    static Optional<GroupSocket> ofCurrentThread() {
        return Optional.ofNullable(LAST_READ.get());
    }

    @Override
    public void connect(SocketAddress peer, int timeoutMillis) throws IOException {
        super.connect(peer, timeoutMillis);
        startHandshake(true, () -> {});
    }

    /** Starts the handshake. If the handshake fails, this socket is closed. */
    void startHandshake(boolean client, Runnable onSuccess) throws IOException {
        setTcpNoDelay(true);
        SSLSocket layer = tls.credentials().newSocket(this, client);
        layered = true;
        CompletableFuture<?> unusedTimer = established
                .orTimeout(HANDSHAKE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failed -> {
                    abort();
                    return layer;
                });
        Thread.ofVirtual().name("group handshake").start(() -> {
            try {
                layer.startHandshake();
                tls.member(layer.getSession());
                established.complete(layer);
                output.open(layer.getOutputStream());
                onSuccess.run();
            } catch (IOException failed) {
                fail(failed);
            }
        });
    }

    /** Returns the peer, if its certificate is still accepted. */
    Identity peer() throws IOException {
        return tls.member(layer().getSession());
    }

    /** Closes this socket. Logs the error, unless the peer has only gone away. */
    void fail(IOException error) {
        if (error instanceof SSLException && !(error.getCause() instanceof IOException) && !isClosed()) {
            tls.refusals().refused(getInetAddress().getHostAddress(), cause(error));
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

    void abort() {
        Util.close(this);
    }

    @Override
    public void close() throws IOException {
        super.close();
        established.cancel(false);
    }

    private SSLSocket layer() throws SocketException {
        try {
            return established.join();
        } catch (CompletionException | CancellationException failed) {
            throw new SocketException("the TLS handshake has failed", failed);
        }
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return layered ? new Input() : super.getInputStream();
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        return layered ? output : super.getOutputStream();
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
                return layer().getInputStream().read(bytes, offset, length);
            } catch (SSLException failed) {
                fail(failed);
                throw new SocketException("the TLS connection has failed", failed);
            }
        }
    }

    private final class Output extends OutputStream {
        private OutputStream target = new ByteArrayOutputStream();

        synchronized void open(OutputStream encrypted) throws IOException {
            ((ByteArrayOutputStream) target).writeTo(encrypted);
            target = encrypted;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
            if (isClosed()
                    || target instanceof ByteArrayOutputStream early && early.size() > GroupStack.MAX_FRAME_BYTES) {
                abort();
                throw new SocketException("Socket closed");
            }
            target.write(bytes, offset, length);
        }
    }
}
