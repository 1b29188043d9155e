package org.fulcrum.runtime.linux.net;

import static org.fulcrum.runtime.abi.PollEvents.POLLRDHUP;
import static org.fulcrum.runtime.abi.SocketFlags.AF_INET;
import static org.fulcrum.runtime.abi.SocketFlags.AF_INET6;
import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_TCP;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_MORE;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_NOSIGNAL;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_PEEK;
import static org.fulcrum.runtime.abi.SocketFlags.SHUT_RDWR;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_CLOEXEC;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_STREAM_CLOEXEC;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_KEEPALIVE;
import static org.fulcrum.runtime.abi.SocketFlags.SO_RCVTIMEO;
import static org.fulcrum.runtime.abi.SocketFlags.SO_REUSEADDR;
import static org.fulcrum.runtime.abi.SocketFlags.SO_SNDTIMEO;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_KEEPIDLE;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_KEEPINTVL;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_NODELAY;
import static org.fulcrum.runtime.abi.SocketFlags.TCP_USER_TIMEOUT;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.ActiveTimeouts;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.PeerWatches;
import org.jspecify.annotations.Nullable;

/**
 * A TCP socket as a plain descriptor, which can be given to another process. One thread may read while another writes.
 * {@link #cut} ends both from any thread. After {@link #startTls}, the methods of this class encrypt and decrypt the
 * data.
 */
public final class StreamSocket implements AutoCloseable {
    private static final int BACKLOG = 128;
    private static final int TLS_HANDSHAKE_RECORD = 22;

    private static final int MAX_KEEPALIVE_SECONDS = 15;

    private final int fd;
    private volatile boolean closed;
    private volatile @Nullable EncryptionLayer tls;
    private volatile PeerWatches.@Nullable Watch watch;
    private volatile @Nullable Identity forbiddenPeer;

    private StreamSocket(int fd) {
        this.fd = fd;
    }

    /** Returns the descriptor. */
    public int fd() {
        return fd;
    }

    /** Listens on an address. Port 0 selects any free port. */
    public static StreamSocket listen(InetAddress address, int port) throws IOException {
        int fd = socket(address);
        Descriptors.setOption(fd, SOL_SOCKET, SO_REUSEADDR, 1);
        NativeMemory socketAddress = socketAddress(address, port);
        String action = "listening on " + address.getHostAddress() + " port " + port;
        check(fd, Kernel.call(Nr.BIND, fd, socketAddress.address(), socketAddress.size()), action);
        check(fd, Kernel.call(Nr.LISTEN, fd, BACKLOG), action);
        return new StreamSocket(fd);
    }

    /** Connects to a peer. Times out after {@code timeoutMillis}. */
    public static StreamSocket connect(InetAddress address, int port, long timeoutMillis) throws IOException {
        int fd = socket(address);
        setTimeoutOption(fd, SO_SNDTIMEO, timeoutMillis);
        NativeMemory socketAddress = socketAddress(address, port);
        String action = "connecting to " + address.getHostAddress() + " port " + port;
        long connected;
        do {
            // With a timeout, connect(2) ends with EINTR if this process was stopped (signal(7)). A repeated call
            // continues.
            connected = Kernel.call(Nr.CONNECT, fd, socketAddress.address(), socketAddress.size());
        } while (connected == -Errno.EINTR);
        if (connected == -Errno.EINPROGRESS) { // SO_SNDTIMEO has expired (socket(7))
            connected = -Errno.ETIMEDOUT;
        }
        check(fd, connected == -Errno.EISCONN ? 0 : connected, action);
        setTimeoutOption(fd, SO_SNDTIMEO, 0);
        return established(fd);
    }

    /** Returns two local sockets that are connected to each other. */
    public static List<StreamSocket> pair() throws IOException {
        NativeMemory ends = new NativeMemory(8);
        long result = Kernel.call(Nr.SOCKETPAIR, AF_UNIX, SOCK_STREAM_CLOEXEC, 0, ends.address());
        if (Kernel.failed(result)) {
            throw new IOException("opening a socket pair: " + Errno.name((int) -result));
        }
        return List.of(new StreamSocket(ends.getInt(0)), new StreamSocket(ends.getInt(4)));
    }

    /** Waits for a connection and returns it. */
    public StreamSocket accept() throws IOException {
        long got = Kernel.call(Nr.ACCEPT4, fd, 0, 0, SOCK_CLOEXEC);
        if (Kernel.failed(got)) {
            throw new IOException("accepting a connection: " + Errno.name((int) -got));
        }
        return established((int) got);
    }

    private static StreamSocket established(int fd) throws IOException {
        Descriptors.setOption(fd, IPPROTO_TCP, TCP_NODELAY, 1);
        Descriptors.setOption(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
        Duration timeout = ActiveTimeouts.get().peer();
        int probeSeconds = Math.clamp(timeout.toSeconds() / 8, 1, MAX_KEEPALIVE_SECONDS);
        Descriptors.setOption(fd, IPPROTO_TCP, TCP_KEEPIDLE, probeSeconds);
        Descriptors.setOption(fd, IPPROTO_TCP, TCP_KEEPINTVL, probeSeconds);
        StreamSocket socket = new StreamSocket(fd);
        socket.peerTimeout((int) timeout.toMillis());
        return socket;
    }

    /**
     * Sets the timeout for a peer that acknowledges neither data nor keep-alive probes, in milliseconds. When it
     * expires, the socket fails (tcp(7), TCP_USER_TIMEOUT).
     */
    public void peerTimeout(int millis) throws IOException {
        Descriptors.setOption(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, millis);
    }

    /** Waits for the first byte, and returns whether it begins a TLS handshake. The byte remains unread. */
    public boolean beginsWithTls() throws IOException {
        NativeMemory first = new NativeMemory(1);
        return receive(first.address(), 1, MSG_PEEK) > 0 && first.getByte(0) == TLS_HANDSHAKE_RECORD;
    }

    /** Performs a TLS handshake. All later data is encrypted. */
    void startTls(SSLEngine engine) throws IOException {
        TlsLayer layer = new TlsLayer(this, engine);
        layer.handshake();
        tls = layer.layerForData();
    }

    /** Cuts this connection as soon as its peer is forbidden. Bytes that have already arrived are not read any more. */
    public void cutWhenForbidden(PeerWatches watches, Identity peer) {
        watch = watches.add(peer, () -> {
            forbiddenPeer = peer;
            cut();
        });
    }

    private void requireUsable() throws IOException {
        Identity forbidden = forbiddenPeer;
        if (forbidden != null) {
            throw new IOException("node " + forbidden.name() + " is forbidden");
        }
        if (closed) {
            throw new IOException("the stream is closed");
        }
    }

    /** Continues without encryption. Both ends must call this method while no data is on its way. */
    public void endTls() {
        tls = null;
    }

    /** Returns whether the data is encrypted. The descriptor is then of no use to another process. */
    public boolean isEncrypted() {
        return tls != null;
    }

    /** Returns whether there is unread data that poll(2) does not report. */
    boolean hasBufferedData() throws IOException {
        EncryptionLayer layer = tls;
        return layer != null && layer.hasBufferedData();
    }

    /** Returns the IP address of the peer, or "unknown" if the connection has already failed. */
    public String peerAddress() throws IOException {
        NativeMemory socketAddress = new NativeMemory(64);
        socketAddress.putInt(32, 28);
        if (Kernel.failed(Kernel.call(Nr.GETPEERNAME, fd, socketAddress.address(), socketAddress.at(32)))) {
            return "unknown";
        }
        byte[] bytes = socketAddress.getShort(0) == AF_INET ? socketAddress.get(4, 4) : socketAddress.get(8, 16);
        return InetAddress.getByAddress(bytes).getHostAddress();
    }

    /** Returns the local port. */
    public int port() {
        NativeMemory socketAddress = new NativeMemory(64);
        socketAddress.putInt(32, 28);
        Kernel.check(Kernel.call(Nr.GETSOCKNAME, fd, socketAddress.address(), socketAddress.at(32)), "getsockname");
        int swapped = socketAddress.getShort(2);
        return (swapped & 0xff) << 8 | swapped >>> 8;
    }

    /** Sets the timeout for a read or write that makes no progress, in milliseconds. 0 means no timeout. */
    public void timeout(long millis) {
        setTimeoutOption(fd, SO_RCVTIMEO, millis);
        setTimeoutOption(fd, SO_SNDTIMEO, millis);
    }

    /** Returns whether the peer has closed the stream or is known to be gone. Received bytes may still be unread. */
    public boolean peerGone() {
        NativeMemory poll = new NativeMemory(8);
        poll.putInt(0, fd);
        poll.putInt(4, POLLRDHUP);
        Kernel.call(Nr.POLL, poll.address(), 1, 0);
        return poll.getShort(6) != 0; // POLLHUP and POLLERR are always reported
    }

    /** Reads at least one byte. Returns the number of bytes, or -1 at the end of the stream. */
    public int read(long address, int length) throws IOException {
        return read(address, length, true);
    }

    /** Reads the bytes that have arrived. Returns their number, 0 if there are none, or -1 at the end of the stream. */
    public int readNow(long address, int length) throws IOException {
        return read(address, length, false);
    }

    private int read(long address, int length, boolean wait) throws IOException {
        EncryptionLayer layer = tls;
        return layer == null ? readRaw(address, length, wait) : layer.read(address, length, wait);
    }

    /** Reads bytes without decrypting them. */
    int readRaw(long address, int length, boolean wait) throws IOException {
        return receive(address, length, wait ? 0 : MSG_DONTWAIT);
    }

    private int receive(long address, int length, int flags) throws IOException {
        requireUsable();
        long got;
        do {
            got = Kernel.call(Nr.RECVFROM, fd, address, length, flags, 0, 0);
        } while (got == -Errno.EINTR);
        if (got == -Errno.EAGAIN) {
            if (flags == MSG_DONTWAIT) {
                return 0;
            }
            throw new IOException("the other end has not answered in time");
        }
        if (Kernel.failed(got)) {
            throw new IOException("reading from a stream: " + Errno.name((int) -got));
        }
        if (got == 0) {
            requireUsable();
            return -1;
        }
        return (int) got;
    }

    /** Reads exactly {@code length} bytes. */
    public void readFully(long address, int length) throws IOException {
        int done = 0;
        while (done < length) {
            int got = read(address + done, length - done);
            if (got < 0) {
                throw new EOFException("the peer closed the stream");
            }
            done += got;
        }
    }

    /** Writes all bytes. */
    public void write(long address, long length) throws IOException {
        write(address, length, false);
    }

    /** Writes all bytes. The kernel may delay them and send them together with the next write (MSG_MORE). */
    void writeMore(long address, long length) throws IOException {
        write(address, length, true);
    }

    /** Writes {@code length} bytes from a pipe. The socket must not be encrypted. */
    void write(FilePipe pipe, long length, boolean moreFollows) throws IOException {
        requireUsable();
        long got = pipe.drain(fd, length, moreFollows);
        if (got != length) {
            throw new IOException("writing to a stream: " + (got < 0 ? Errno.name((int) -got) : "the pipe is empty"));
        }
    }

    private void write(long address, long length, boolean moreFollows) throws IOException {
        EncryptionLayer layer = tls;
        if (layer == null) {
            writeRaw(address, length, moreFollows);
        } else {
            layer.write(address, length, moreFollows);
        }
    }

    /** Writes bytes without encrypting them. */
    void writeRaw(long address, long length, boolean moreFollows) throws IOException {
        int flags = MSG_NOSIGNAL | (moreFollows ? MSG_MORE : 0);
        requireUsable();
        long done = 0;
        while (done < length) {
            long got = Kernel.call(Nr.SENDTO, fd, address + done, length - done, flags, 0, 0);
            if (got == -Errno.EINTR) {
                continue;
            }
            if (Kernel.failed(got)) {
                throw new IOException("writing to a stream: " + Errno.name((int) -got));
            }
            done += got;
        }
    }

    /** Ends both directions. Threads that wait in a read or write wake up. */
    public synchronized void cut() {
        if (!closed) {
            Kernel.call(Nr.SHUTDOWN, fd, SHUT_RDWR);
        }
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            cut();
            release();
        }
    }

    /** Closes only this runtime's descriptor. The connection continues in a process that has a copy of it. */
    public synchronized void release() {
        if (!closed) {
            closed = true;
            Descriptors.close(fd);
            Optional.ofNullable(watch).ifPresent(PeerWatches.Watch::close);
        }
    }

    private static int socket(InetAddress address) throws IOException {
        int family = address instanceof Inet4Address ? AF_INET : AF_INET6;
        long fd = Kernel.call(Nr.SOCKET, family, SOCK_STREAM_CLOEXEC, 0);
        if (Kernel.failed(fd)) {
            throw new IOException("opening a socket: " + Errno.name((int) -fd));
        }
        return (int) fd;
    }

    private static NativeMemory socketAddress(InetAddress address, int port) {
        byte[] bytes = address.getAddress();
        boolean ipv4 = bytes.length == 4;
        NativeMemory socketAddress = new NativeMemory(ipv4 ? 16 : 28);
        socketAddress.putShort(0, ipv4 ? AF_INET : AF_INET6);
        socketAddress.putShort(2, (port & 0xff) << 8 | port >>> 8);
        socketAddress.put(ipv4 ? 4 : 8, bytes, 0, bytes.length);
        return socketAddress;
    }

    private static void setTimeoutOption(int fd, int option, long millis) {
        NativeMemory m = new NativeMemory(16);
        m.putLong(0, millis / 1000);
        m.putLong(8, millis % 1000 * 1000);
        Kernel.call(Nr.SETSOCKOPT, fd, SOL_SOCKET, option, m.address(), 16, 0);
    }

    private static void check(int fd, long result, String action) throws IOException {
        if (Kernel.failed(result)) {
            Descriptors.close(fd);
            if (result == -Errno.ECONNREFUSED) {
                throw new ConnectException(action + ": " + Errno.name(Errno.ECONNREFUSED));
            }
            throw new IOException(action + ": " + Errno.name((int) -result));
        }
    }

    /** Returns the layer that encrypts the connection, if there is one. */
    Optional<EncryptionLayer> tls() {
        return Optional.ofNullable(tls);
    }
}
