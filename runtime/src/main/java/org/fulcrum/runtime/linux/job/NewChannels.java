package org.fulcrum.runtime.linux.job;

import static org.fulcrum.runtime.abi.FileControl.F_SETPIPE_SZ;
import static org.fulcrum.runtime.abi.FileControl.TCSETS;
import static org.fulcrum.runtime.abi.FileControl.TIOCGPTN;
import static org.fulcrum.runtime.abi.FileControl.TIOCSPTLCK;
import static org.fulcrum.runtime.abi.FileControl.TIOCSWINSZ;
import static org.fulcrum.runtime.abi.OpenFlags.O_ACCMODE;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.PollEvents.POLLOUT;
import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_CLOEXEC;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_DGRAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_REUSEADDR;
import static org.fulcrum.runtime.abi.SocketFlags.SO_SNDBUF;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.OpenLines;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.job.JobImage;
import org.fulcrum.runtime.platform.job.OpenFile;

/**
 * Creates the pipes, terminals and sockets of a job, with their unread bytes. Ends that the job does not have are
 * closed with the pool. The methods return descriptors of the runtime.
 */
final class NewChannels {

    private static final int PORT = 2;
    private static final int FILL_TIMEOUT_MILLIS = 500;

    private final UserAgent agent;
    private final DescriptorPool pool;
    private final Map<String, Pair> pairs = new HashMap<>();
    private final Map<Integer, Integer> masters = new HashMap<>();
    private final Set<Integer> takenEnds = new HashSet<>();
    private final List<Runnable> lastSteps = new ArrayList<>();
    private final Map<String, OpenFile.SocketEnd> socketsByKey = new HashMap<>();
    private final SocketFiles socketFiles;

    /** Bytes that are written to {@code far} can be read from {@code near}. */
    private record Pair(int near, int far) {}

    NewChannels(UserAgent agent, DescriptorPool pool, JobImage image) {
        socketFiles = new SocketFiles(agent, image);
        for (OpenFile file : image.openFiles()) {
            if (file.content() instanceof OpenFile.SocketEnd end) {
                socketsByKey.put(end.key(), end);
            }
        }
        this.agent = agent;
        this.pool = pool;
    }

    private int take(int fd) {
        return pool.add(agent.take(fd));
    }

    int pipe(OpenFile.PipeEnd end, int flags) {
        if (end.awaitsWriter() && end.queued().length == 0) {
            return pool.add(agent.open(end.path(), O_NONBLOCK)); // after a writer, poll(2) would report the end
        }
        Pair pipe = pairs.computeIfAbsent(end.key(), _ -> createPipe(end));
        fill(pipe.far(), end.queued());
        int access = flags & O_ACCMODE;
        int original = access == O_RDONLY ? pipe.near() : pipe.far();
        return access != O_RDWR && takenEnds.add(original)
                ? original
                : pool.add(agent.reopen(original, access | O_NONBLOCK, "a pipe"));
    }

    private Pair createPipe(OpenFile.PipeEnd end) {
        Pair pipe;
        if (end.path().isEmpty()) {
            ByteBuffer ends = ints(0, 0);
            agent.require("creating a pipe", Nr.PIPE2, ends, O_NONBLOCK);
            pipe = new Pair(take(ends.getInt(0)), take(ends.getInt(Integer.BYTES)));
        } else {
            pipe = new Pair(
                    pool.add(agent.open(end.path(), O_NONBLOCK)),
                    pool.add(agent.open(end.path(), O_WRONLY | O_NONBLOCK)));
        }
        RUNTIME.require("setting the size of a pipe", Nr.FCNTL, pipe.far(), F_SETPIPE_SZ, end.capacity());
        return pipe;
    }

    private static void fill(int fd, byte[] bytes) {
        for (int done = 0; done < bytes.length; ) {
            RUNTIME.call(Nr.POLL, ints(fd, POLLOUT), 1, FILL_TIMEOUT_MILLIS);
            byte[] rest = Arrays.copyOfRange(bytes, done, bytes.length);
            done += RUNTIME.require("queueing " + bytes.length + " unread bytes", Nr.WRITE, fd, rest, rest.length);
        }
    }

    int terminal(OpenFile.TerminalEnd end, int flags) {
        int master = masters.computeIfAbsent(end.number(), _ -> {
            int fd = pool.add(agent.open("/dev/ptmx", O_RDWR));
            RUNTIME.require("unlocking a terminal", Nr.IOCTL, fd, TIOCSPTLCK, ints(0));
            RUNTIME.require("setting the modes of a terminal", Nr.IOCTL, fd, TCSETS, end.modes());
            RUNTIME.require("setting the size of a terminal", Nr.IOCTL, fd, TIOCSWINSZ, end.size());
            return fd;
        });
        // A master reports the end of its input only if a slave was open.
        int slave = pool.add(agent.open("/dev/pts/" + FileCalls.number(master, TIOCGPTN), flags & O_ACCMODE));
        OpenLines.put(master, slave, end.openLine());
        return end.isMaster() ? master : slave;
    }

    int connected(OpenFile.SocketEnd end) {
        Pair other = pairs.get(end.peer());
        Pair pair = other == null ? connect(end) : new Pair(/* near= */ other.far(), /* far= */ other.near());
        pairs.put(end.key(), pair);
        if (end.kind().domain() == AF_UNIX) {
            setOptions(pair.near(), end.kind());
        } else { // a connection without SO_REUSEADDR would keep a listener from its port
            lastSteps.add(() -> setOptions(pair.near(), end.kind()));
        }
        if (end.queued().length > Descriptors.option(pair.far(), SO_SNDBUF) / 2) {
            Descriptors.setOption(pair.far(), SOL_SOCKET, SO_SNDBUF, end.queued().length);
        }
        fill(pair.far(), end.queued());
        if (end.shutdown() != 0) {
            lastSteps.add(() -> Kernel.call(Nr.SHUTDOWN, pair.near(), end.shutdown() - 1L));
        }
        return pair.near();
    }

    private Pair connect(OpenFile.SocketEnd end) {
        if (end.kind().domain() == AF_UNIX) {
            ByteBuffer ends = ints(0, 0);
            agent.require(
                    "connecting two sockets", Nr.SOCKETPAIR, AF_UNIX, end.kind().type() | O_NONBLOCK, 0, ends);
            return new Pair(take(ends.getInt(0)), take(ends.getInt(Integer.BYTES)));
        }
        NewConnection.Ends ends =
                new NewConnection(agent).connect(end, Optional.ofNullable(socketsByKey.get(end.peer())));
        return new Pair(take(ends.near()), take(ends.far()));
    }

    int unconnected(OpenFile.Unconnected socket) {
        int fd = agent.require(
                "creating a socket",
                Nr.SOCKET,
                socket.kind().domain(),
                socket.kind().type());
        int copy = take(agent.require("dup", Nr.DUP, fd));
        setOptions(copy, socket.kind());
        byte[] address = socket.address();
        if (!socket.file().isEmpty()) {
            socketFiles.bind(fd, socket);
        } else if (address.length > 0) {
            String name = socket.kind().domain() == AF_UNIX
                    ? "a Unix socket"
                    : "port " + (int) ByteBuffer.wrap(address).getChar(PORT);
            // Without this option, the closed connections of an earlier stay would block the port for a minute.
            Descriptors.setOption(copy, SOL_SOCKET, SO_REUSEADDR, 1);
            long result = agent.call(Nr.BIND, fd, address, address.length);
            if (result == -Errno.EADDRNOTAVAIL) {
                result = agent.call(Nr.BIND, fd, ownAddressTowards(socket), address.length);
            }
            Kernel.check(result, "binding " + name);
        }
        if (socket.backlog() >= 0) {
            agent.require("listening on a socket", Nr.LISTEN, fd, socket.backlog());
        }
        agent.call(Nr.CLOSE, fd);
        return copy;
    }

    /** Returns a socket's port with the address from which this node reaches the old address. Sends no packet. */
    private ByteBuffer ownAddressTowards(OpenFile.Unconnected socket) {
        String action = "finding this node's address in the network of a port";
        byte[] old = socket.address();
        ByteBuffer own = struct(old.length);
        int probe = pool.add(RUNTIME.require(action, Nr.SOCKET, socket.kind().domain(), SOCK_DGRAM | SOCK_CLOEXEC));
        RUNTIME.require(action, Nr.CONNECT, probe, old, old.length);
        RUNTIME.require(action, Nr.GETSOCKNAME, probe, own, ints(old.length));
        return own.put(PORT, old, PORT, Short.BYTES);
    }

    private static void setOptions(int fd, OpenFile.SocketKind kind) {
        for (OpenFile.SocketOption option : kind.options()) {
            if (option.level() != SOL_SOCKET || option.name() != SO_SNDBUF) {
                RUNTIME.call(Nr.SETSOCKOPT, fd, option.level(), option.name(), option.value(), option.value().length);
            } else if (kind.domain() == AF_UNIX) { // TCP adapts the size itself; the kernel doubles a given size
                Descriptors.setOption(
                        fd,
                        SOL_SOCKET,
                        SO_SNDBUF,
                        ByteBuffer.wrap(option.value())
                                        .order(ByteOrder.LITTLE_ENDIAN)
                                        .getInt()
                                / 2);
            }
        }
    }

    /** Must follow the last socket, because a connection takes no bytes after its shutdown. */
    void finish() {
        lastSteps.forEach(Runnable::run);
    }
}
