package org.fulcrum.runtime.linux.agent;

import static org.fulcrum.runtime.abi.FileControl.F_DUPFD;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.Prctl.PR_SET_DUMPABLE;
import static org.fulcrum.runtime.abi.ProcessFlags.P_PIDFD;
import static org.fulcrum.runtime.abi.ProcessFlags.WEXITED_ALL;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_NOSIGNAL;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_SEQPACKET_CLOEXEC;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_RCVTIMEO;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.JobUnits;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.linux.sys.NativePrograms;
import org.fulcrum.runtime.platform.JobUser;

/** A process that executes system calls for the runtime (native-btl/keeper). It ends when this object is closed. */
public final class Agent implements SystemCalls, AutoCloseable {
    private static final int CHANNEL = 0;
    private static final int HEAD_BYTES = 56;
    private static final int DATA_BYTES = 64 << 10;
    private static final int ORDER_ADDRESS = -1;
    private static final int ORDER_FORK = -2;
    private static final int ORDER_KEEP = -3;
    private static final int ORDER_PUMP = -4;
    private static final int ORDER_HOLD = -5;
    private static final int ORDER_EXECUTE = -6;
    private static final int ORDER_FILTER = -7;
    private static final int ORDER_GUARD = -8;
    private static final int ORDER_STARTER = -9;

    /** Min timeout for one call. A file server may not answer, and the job may be frozen meanwhile. */
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(60);

    private final NativeMemory message = new NativeMemory(HEAD_BYTES + DATA_BYTES);
    private final int socket;
    private final int pidfd;
    private final Duration timeout;
    private long dataAddress;
    private boolean closed;

    /**
     * The unpacked programs {@code fulcrum-job} and {@code fulcrum-keeper}, and the timeout for one call of their
     * agents.
     */
    public record Programs(Path job, Path keeper, Duration timeout) {
        /** Unpacks both programs into a directory. */
        public static Programs unpack(Path directory) throws IOException {
            return new Programs(
                    NativePrograms.unpack("fulcrum-job", directory),
                    NativePrograms.unpack("fulcrum-keeper", directory),
                    MIN_TIMEOUT);
        }

        /** Returns the programs for agents that wait through an outage of a file server, and for at least 60 s. */
        public Programs outlasting(Duration outage) {
            return new Programs(job, keeper, outage.compareTo(MIN_TIMEOUT) > 0 ? outage : MIN_TIMEOUT);
        }
    }

    private interface Start {
        /** Starts an agent that gets a copy of a socket. Returns its pidfd. */
        int with(int socket) throws IOException;
    }

    private Agent(Duration timeout, Start start) {
        this.timeout = timeout;
        ByteBuffer ends = ints(0, 0);
        RUNTIME.require("socketpair", Nr.SOCKETPAIR, AF_UNIX, SOCK_SEQPACKET_CLOEXEC, 0, ends);
        socket = ends.getInt(0);
        try {
            RUNTIME.call(Nr.SETSOCKOPT, socket, SOL_SOCKET, SO_RCVTIMEO, longs(timeout.toSeconds(), 0), 2 * Long.BYTES);
            pidfd = start.with(ends.getInt(Integer.BYTES));
        } catch (IOException | RuntimeException e) {
            Descriptors.close(socket);
            throw new IllegalStateException(e.getMessage(), e);
        } finally {
            Descriptors.close(ends.getInt(Integer.BYTES));
        }
    }

    /** Starts an agent with the rights of root. */
    public static Agent start(Programs programs) {
        String runtime = Long.toString(ProcessHandle.current().pid());
        Agent agent = new Agent(
                programs.timeout(),
                end -> Descriptors.pidfd(JobUnits.start(
                        programs.job(),
                        List.of(programs.keeper().toString(), "agent", runtime, Integer.toString(end)))));
        agent.dataAddress = agent.call(ORDER_ADDRESS);
        return agent;
    }

    /**
     * Creates a child, which inherits no descriptors.
     *
     * @param flags flags of clone(2)
     * @param pid pid of the child in this agent's namespace; 0 for any
     */
    public Agent fork(long flags, int pid, int exitSignal) {
        Agent child = new Agent(timeout, end -> {
            int given = give(end);
            long created = call(ORDER_FORK, flags, pid, exitSignal, given);
            call(Nr.CLOSE, given);
            return take((int) Kernel.check(created, "creating process " + pid));
        });
        child.dataAddress = dataAddress;
        return child;
    }

    /** Returns the pid of the agent in the runtime's namespace. */
    public int localPid() {
        return (int) KernelText.field(KernelFiles.read(Path.of("/proc/self/fdinfo/" + pidfd)), "Pid:")
                .orElseThrow();
    }

    @Override
    public long call(int nr, Object... arguments) {
        return receive(send(nr, arguments));
    }

    /** Starts a call, and returns a function that waits for its result. No other call may come between the two. */
    public LongSupplier begin(int nr, Object... arguments) {
        PackedArguments packed = send(nr, arguments);
        return () -> receive(packed);
    }

    /** Returns a pidfd of a process that has ended, as a descriptor of the runtime. */
    public int pidfdOfEndedChild() {
        int copy;
        try (Agent child = fork(0, 0, SIGCHLD)) {
            copy = Descriptors.pidfd(child.localPid());
        }
        int given = give(copy);
        require("waitid", Nr.WAITID, P_PIDFD, given, 0, WEXITED_ALL);
        call(Nr.CLOSE, given);
        return copy;
    }

    /** Starts a call from which the agent does not return. */
    public void endBy(int nr, Object... arguments) {
        PackedArguments unusedAnswer = send(nr, arguments);
        close();
    }

    private PackedArguments send(int nr, Object... arguments) {
        if (closed) {
            throw new IllegalStateException("the agent has ended");
        }
        PackedArguments packed = new PackedArguments(dataAddress, arguments);
        message.putLong(0, nr);
        for (int i = 0; i < packed.registers().length; i++) {
            message.putLong((i + 1L) * Long.BYTES, packed.registers()[i]);
        }
        message.put(HEAD_BYTES, packed.data(), 0, packed.data().length);
        long bytes = (long) HEAD_BYTES + packed.data().length;
        Kernel.check(
                Kernel.call(Nr.SENDTO, socket, message.address(), bytes, MSG_NOSIGNAL, 0, 0), "sending to an agent");
        return packed;
    }

    private long receive(PackedArguments packed) {
        long bytes;
        do {
            bytes = Kernel.call(Nr.READ, socket, message.address(), message.size());
        } while (bytes == -Errno.EINTR);
        if (bytes != (long) HEAD_BYTES + packed.data().length) {
            Kernel.call(Nr.PIDFD_SEND_SIGNAL, pidfd, SIGKILL, 0, 0); // ends most waits for a file server
            close();
            throw new IllegalStateException(
                    "an agent was killed, or has not answered for " + timeout.toSeconds() + " s");
        }
        packed.takeResults(message.get(HEAD_BYTES, packed.data().length));
        return message.getLong(0);
    }

    /** Copies a descriptor of the runtime into the agent. Returns its number there. */
    public int give(int fd) {
        ByteBuffer header =
                ByteBuffer.wrap(Descriptors.message(dataAddress, -1)).order(ByteOrder.LITTLE_ENDIAN);
        PackedArguments packed = send(Nr.RECVMSG, CHANNEL, header, 0);
        Descriptors.send(socket, fd);
        Kernel.check(receive(packed), "giving a descriptor to an agent");
        return header.getInt(Descriptors.MESSAGE_DESCRIPTOR);
    }

    /** Like {@link #give}, with the lowest free number from {@code min} on. */
    public int giveBeyond(int fd, int min) {
        int given = give(fd);
        int copy = require("giving a descriptor to an agent", Nr.FCNTL, given, F_DUPFD, min);
        call(Nr.CLOSE, given);
        return copy;
    }

    /** Moves a descriptor of the agent into the runtime. Returns its number there. */
    public int take(int fd) {
        int copy = Descriptors.copyFromProcess(pidfd, fd);
        call(Nr.CLOSE, fd);
        return (int) Kernel.check(copy, "taking a descriptor from an agent");
    }

    /** Makes the agent a process of a user. The user cannot trace the agent. */
    public void become(JobUser user) {
        int[] groups = user.groups().stream().mapToInt(Integer::intValue).toArray();
        require("setting the job's groups", Nr.SETGROUPS, groups.length, ints(groups));
        require("setting the job's group", Nr.SETGID, user.gid());
        require("setting the job's user", Nr.SETUID, user.uid());
        require("PR_SET_DUMPABLE", Nr.PRCTL, PR_SET_DUMPABLE, 0);
    }

    /** Writes a file of the kernel. */
    public void write(String path, String text) {
        int fd = require("opening " + path, Nr.OPEN, path, O_WRONLY);
        require("writing " + path, Nr.WRITE, fd, text, text.length());
        call(Nr.CLOSE, fd);
    }

    /**
     * Lets the agent outlive the runtime. From now on, it only reaps its children.
     *
     * @param statusFile descriptor of the runtime; the file receives the status of process {@code firstPid}
     * @param deadlineFile for a protected job, a descriptor of the runtime for the state of its guard
     */
    public void keep(int firstPid, int statusFile, OptionalInt deadlineFile) {
        require(
                "starting the keeper",
                ORDER_KEEP,
                firstPid,
                give(statusFile),
                deadlineFile.isPresent() ? give(deadlineFile.getAsInt()) : -1);
        close();
    }

    /**
     * Makes the calls of the agent and its descendants that change files wait for a guard. Returns the agent's
     * listener.
     */
    public int installFilter() {
        return require("installing the filter of a protected job", ORDER_FILTER);
    }

    /** Lets the agent outlive the runtime as a guard. native-btl/guard/guard.h explains the words. */
    public void guard(List<String> words) {
        require("starting a guard", ORDER_GUARD, String.join("\0", words), words.size());
        close();
    }

    /** Lets the agent outlive the runtime. It keeps its namespaces and descriptors until it is killed. */
    public void hold() {
        require("starting a caretaker of namespaces", ORDER_HOLD);
        close();
    }

    /** Lets the agent become a program without standard streams. The first word is the program's path. */
    public void execute(List<String> words) {
        require("starting " + words.getFirst(), ORDER_EXECUTE, String.join("\0", words), words.size());
        close();
    }

    /** Lets the agent replace a starter of Apptainer. native-btl/keeper/starter.h explains the arguments. */
    public void replaceStarter(int program, int server, List<Integer> descriptors) {
        int[] given = descriptors.stream()
                .mapToInt(fd -> fd < 0 ? fd : giveBeyond(fd, descriptors.size()))
                .toArray();
        require("replacing the starter of Apptainer", ORDER_STARTER, program, server, ints(given), given.length);
        close();
    }

    /** Lets the agent enter namespaces of a process. {@code kinds} has flags of clone(2). */
    public void enter(int pid, int kinds) {
        int process = require("finding process " + pid, Nr.PIDFD_OPEN, pid, 0);
        require("entering the namespaces of process " + pid, Nr.SETNS, process, kinds);
        call(Nr.CLOSE, process);
    }

    /** Lets the agent outlive the runtime as a pump. native-btl/keeper/pump.h explains the arguments. */
    public void pump(boolean isSource, long position, int stubPid, String outputName) {
        require("starting a pump", ORDER_PUMP, isSource ? 1 : 0, position, stubPid, outputName);
        close();
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            Descriptors.close(socket);
            Descriptors.close(pidfd);
        }
    }
}
