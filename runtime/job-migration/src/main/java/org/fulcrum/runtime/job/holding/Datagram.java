package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.FileControl.FIONREAD;
import static org.fulcrum.runtime.abi.PollEvents.POLLHUP;
import static org.fulcrum.runtime.abi.PollEvents.POLLIN;
import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_NOSIGNAL;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_PEEK;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_TRUNC;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_DGRAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_SEQPACKET;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_PASSCRED;
import static org.fulcrum.runtime.abi.SocketFlags.SO_PEEK_OFF;
import static org.fulcrum.runtime.abi.SocketFlags.SO_TYPE;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.Numbered;

/**
 * An unread message in a Unix socket.
 *
 * @param sender the struct sockaddr of the sender; empty if it has no name
 */
public record Datagram(
        @Numbered(1) byte[] bytes, @Numbered(2) byte[] sender) {
    /** A call of an agent carries at most 64 KiB. */
    private static final int MAX_BYTES = 60 << 10;

    private static final int ADDRESS_BYTES = 112;

    /** The inodes of sockets with an empty message. The kernel shows such a message only once, so they must be read. */
    private static final Set<Long> WITH_EMPTY_MESSAGE = ConcurrentHashMap.newKeySet();

    /** Returns the messages of a frozen job's socket, and leaves them there. */
    static List<Datagram> peek(Description socket) throws Unmovable {
        int fd = socket.fd();
        int events = FileCalls.events(fd);
        if ((events & POLLIN) == 0 || (events & POLLHUP) != 0 && FileCalls.number(fd, FIONREAD) == 0) {
            WITH_EMPTY_MESSAGE.remove(socket.status().inode());
            return List.of();
        }
        if (WITH_EMPTY_MESSAGE.contains(socket.status().inode()) || Descriptors.option(fd, SO_PASSCRED) > 0) {
            throw uncopyable();
        }
        int offset = Descriptors.option(fd, SO_PEEK_OFF);
        Kernel.check(Descriptors.setOption(fd, SOL_SOCKET, SO_PEEK_OFF, 0), "reading the messages of a socket");
        try {
            return peekAll(socket);
        } finally {
            Descriptors.setOption(fd, SOL_SOCKET, SO_PEEK_OFF, offset);
        }
    }

    private static List<Datagram> peekAll(Description socket) throws Unmovable {
        List<Datagram> all = new ArrayList<>();
        // After a shutdown, such a socket reports its end like an empty message. But it knows its unread bytes.
        long total = Descriptors.option(socket.fd(), SO_TYPE) == SOCK_SEQPACKET
                        && (FileCalls.events(socket.fd()) & POLLHUP) != 0
                ? FileCalls.number(socket.fd(), FIONREAD)
                : Long.MAX_VALUE;
        for (long done = 0; done < total; done += all.getLast().bytes.length) {
            ByteBuffer bytes = struct(MAX_BYTES);
            ByteBuffer sender = struct(ADDRESS_BYTES);
            ByteBuffer length = ints(ADDRESS_BYTES);
            long got = RUNTIME.call(
                    Nr.RECVFROM, socket.fd(), bytes, MAX_BYTES, MSG_PEEK | MSG_DONTWAIT | MSG_TRUNC, sender, length);
            if (got == -Errno.EAGAIN) {
                break;
            }
            if (got == 0) {
                WITH_EMPTY_MESSAGE.add(socket.status().inode());
            }
            if (got <= 0 || got > MAX_BYTES) {
                throw uncopyable();
            }
            all.add(new Datagram(head(bytes, (int) got), head(sender, length.getInt(0))));
        }
        return all;
    }

    private static Unmovable uncopyable() {
        return new Unmovable(
                Obstacle.BUSY, "has unread messages that are empty, larger than 60 KiB, or carry credentials");
    }

    /** Sends this message again, from the job's socket with the sender's name, or else from a new socket. */
    void sendTo(byte[] address, HoldingBuilder job) {
        String action = "queueing an unread message";
        UserAgent agent = job.agent();
        Integer own = job.socketsByName().get(ByteBuffer.wrap(sender));
        int fd = own == null ? agent.require(action, Nr.SOCKET, AF_UNIX, SOCK_DGRAM) : agent.give(own);
        if (own == null && sender.length > Short.BYTES && sender[Short.BYTES] == 0) {
            agent.call(Nr.BIND, fd, sender, sender.length);
        }
        agent.require(action, Nr.SENDTO, fd, bytes, bytes.length, MSG_DONTWAIT | MSG_NOSIGNAL, address, address.length);
        agent.call(Nr.CLOSE, fd);
    }
}
