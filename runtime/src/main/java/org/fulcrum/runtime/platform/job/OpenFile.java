package org.fulcrum.runtime.platform.job;

import static org.fulcrum.runtime.abi.OpenFlags.O_ACCMODE;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;

import java.util.List;

/**
 * An open file description (open(2)), which several descriptors and processes may share.
 *
 * @param flags access mode and status flags
 */
public record OpenFile(int flags, Content content) {
    /** Returns whether a descriptor with this number is an input, if this file is a stream of the job's caller. */
    public boolean isInput(int number) {
        return (flags & O_ACCMODE) == O_RDONLY || (flags & O_ACCMODE) == O_RDWR && number == 0;
    }

    /** The object that is open. */
    public sealed interface Content {}

    /** A file with an index in {@link JobImage#files}. */
    public record Regular(int file, long offset) implements Content {}

    /** A directory that the job has begun to read. Its offset has no meaning in a copy of the directory. */
    public record Listing(int file, long offset) implements Content {}

    /** A file in /proc/PID. Each of its holders opens the file again, because other processes may lack the rights. */
    public record ProcessFile(String path, long offset) implements Content {}

    /**
     * An end of a pipe.
     *
     * @param key equal for all ends of one pipe
     * @param path empty unless the pipe has a name
     * @param queued unread bytes; only one end has them
     * @param awaitsWriter whether this is the reader of a named pipe that no writer has opened yet
     */
    public record PipeEnd(String key, String path, int capacity, byte[] queued, boolean awaitsWriter)
            implements Content {}

    /**
     * An end of a pseudoterminal, with its struct termios and struct winsize.
     *
     * @param openLine input that the slave cannot read yet, because the line has no end; only one end has it
     */
    public record TerminalEnd(int number, boolean isMaster, byte[] modes, byte[] size, byte[] openLine)
            implements Content {}

    /**
     * An end of a connection. If no end has the key {@code peer}, the other end is closed.
     *
     * @param shutdown 1 if reading is shut down, plus 2 if writing is
     * @param address the struct sockaddr of getsockname(2), or empty
     * @param peerAddress that of getpeername(2), or empty
     */
    public record SocketEnd(
            SocketKind kind, String key, String peer, byte[] queued, int shutdown, byte[] address, byte[] peerAddress)
            implements Content {}

    /**
     * A socket without a connection.
     *
     * @param address its struct sockaddr; empty if the socket is not bound
     * @param backlog the argument of listen(2); negative if the socket does not listen
     * @param file for a Unix socket with a path, the digest of its {@link ScratchEntry}s; else empty
     */
    public record Unconnected(SocketKind kind, byte[] address, int backlog, String file) implements Content {}

    /** The arguments of socket(2), and the options. */
    public record SocketKind(int domain, int type, List<SocketOption> options) {}

    /** The arguments of setsockopt(2). */
    public record SocketOption(int level, int name, byte[] value) {}

    /** An eventfd. */
    public record EventCounter(long count, boolean isSemaphore) implements Content {}

    /** A signalfd. */
    public record SignalReader(long mask) implements Content {}

    /** A timerfd, with its unread expirations. Its struct itimerspec has the absolute time on the job's clock. */
    public record TimerReader(int clock, byte[] times, long ticks) implements Content {}

    /** An epoll instance. {@link MemberFiles#watches} has its entries. */
    public record EventPoll() implements Content {}

    /** A stream of the old home that {@code --nohup} replaces: input by /dev/null, output by a file. */
    public record Freed() implements Content {}

    /** A stream that the job gets as pipes. The texts are ids of {@link Relay}s; empty for an unused direction. */
    public record Relayed(String input, String output) implements Content {}
}
