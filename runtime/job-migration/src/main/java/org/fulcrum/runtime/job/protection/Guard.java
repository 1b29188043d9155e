package org.fulcrum.runtime.job.protection;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.Prctl.PR_SET_KEEPCAPS;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;
import static org.fulcrum.runtime.abi.SocketFlags.AF_INET;
import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_NOSIGNAL;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_SEQPACKET;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_STREAM;
import static org.fulcrum.runtime.abi.SocketFlags.SOL_SOCKET;
import static org.fulcrum.runtime.abi.SocketFlags.SO_REUSEADDR;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.job.network.PartNetworks;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.JobUser;

/** The runtime's connection to the guard of a job (native-btl/guard). Each order waits at most 10 min. Thread-safe. */
public final class Guard {
    private static final int LISTENER = 10;
    private static final int STATE = 11;
    private static final int KEEPER = 12;
    private static final int ORDERS = 13;
    private static final int ORDERS_OF_RUNTIME = 14;
    private static final int PARTS = 15;
    private static final int STATE_BYTES = 1_240;
    private static final int SYNCED_END_OFFSET = 1_024;
    private static final int CAUSE_OFFSET = 16;
    private static final int ANSWER_BYTES = 32;
    private static final int TIMEOUT_MILLIS = 600_000;

    /** The deadline is a time of the job's clock, which has stood still while the job was rebuilt in place. */
    private static final int MAX_CLOCK_LAG_MILLIS = 30_000;

    private final ProcessId process;
    private final Path stateFile;

    /**
     * The arguments of a guard.
     *
     * @param directory the directory of the job's checkpoint
     * @param lease the name that the lease has when the guard first changes it
     * @param ignored the paths that the undo log leaves out
     */
    public record Settings(
            String directory, String lease, long leaseMillis, long copyLimitBytes, List<String> ignored) {}

    /**
     * The report of a guard.
     *
     * @param isProtected whether another node could restart the job
     * @param cause why the protection was last withdrawn; empty if it never was
     */
    public record State(boolean isProtected, String cause) {}

    /** Connects to a guard, which may have ended. */
    public Guard(ProcessId process, Path stateFile) {
        this.process = process;
        this.stateFile = stateFile;
    }

    /**
     * Starts a guard, which lets all calls pass until {@link #watch}.
     *
     * @param root an agent of root with the clocks of the job
     * @param job the job or part; the agent must be in the job network of a part
     * @param listener a descriptor of the runtime for the listener of the job's filter
     */
    public static Guard start(
            Agent root, Job job, JobUser user, ProcessId keeper, int listener, Path stateFile, Settings settings)
            throws IOException {
        if (!Files.exists(stateFile)) {
            Files.write(stateFile, new byte[STATE_BYTES]);
        }
        try (Agent agent = root.fork(0, 0, SIGCHLD);
                DescriptorPool pool = new DescriptorPool()) {
            String action = "starting the guard";
            agent.require(action, Nr.DUP3, agent.give(listener), LISTENER, 0);
            agent.require(action, Nr.DUP3, agent.give(pool.add(openState(stateFile, O_RDWR))), STATE, 0);
            agent.require(action, Nr.DUP3, agent.give(pool.add(keeper.open())), KEEPER, 0);
            ByteBuffer ends = ints(0, 0);
            agent.require(action, Nr.SOCKETPAIR, AF_UNIX, SOCK_SEQPACKET, 0, ends);
            agent.require(action, Nr.DUP3, ends.getInt(0), ORDERS, 0);
            agent.require(action, Nr.DUP3, ends.getInt(Integer.BYTES), ORDERS_OF_RUNTIME, 0);
            if (job.hasPeers() && job.position() == 0) {
                listenForParts(agent, job);
            }
            agent.require(action, Nr.CLOSE_RANGE, 1, LISTENER - 1, 0);
            agent.require(action, Nr.PRCTL, PR_SET_KEEPCAPS, 1); // the guard drops all but CAP_SYS_PTRACE
            agent.become(user);
            Guard guard = new Guard(ProcessId.of(agent.localPid()), stateFile);
            agent.guard(Stream.concat(
                            Stream.of(
                                            keeper.pid(),
                                            settings.directory,
                                            settings.lease,
                                            settings.leaseMillis,
                                            settings.copyLimitBytes,
                                            job.position(),
                                            Math.max(1, job.parts().size()),
                                            job.isPart()
                                                    ? job.parts().getFirst().address()
                                                    : "-")
                                    .map(String::valueOf),
                            settings.ignored.stream())
                    .toList());
            return guard;
        }
    }

    private static void listenForParts(Agent root, Job job) {
        String action = "opening the port of the job's guard";
        byte[] address = ByteBuffer.allocate(16)
                .putShort(Short.reverseBytes((short) AF_INET))
                .putShort((short) PartNetworks.GUARD_PORT)
                .put(job.parts().getFirst().host().getAddress())
                .array();
        int socket = root.require(action, Nr.SOCKET, AF_INET, SOCK_STREAM, 0);
        root.require(action, Nr.SETSOCKOPT, socket, SOL_SOCKET, SO_REUSEADDR, ints(1), Integer.BYTES);
        root.require(action, Nr.BIND, socket, address, address.length);
        root.require(action, Nr.LISTEN, socket, 2 * Part.MAX_COUNT);
        root.require(action, Nr.DUP3, socket, PARTS, 0);
    }

    private static int openState(Path file, int flags) {
        return (int) Kernel.check(Descriptors.open(file.toString(), flags, 0), "opening " + file);
    }

    /** Returns a descriptor of the runtime from which a keeper reads the job's deadline. */
    public int openDeadline() {
        return openState(stateFile, O_RDONLY);
    }

    public ProcessId process() {
        return process;
    }

    /** Returns the last report. Does not wait for the guard. */
    public State state() {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(stateFile)).order(ByteOrder.LITTLE_ENDIAN);
            return new State(bytes.getLong(Long.BYTES) != 0, PlainText.ofBytes(SystemCalls.text(bytes, CAUSE_OFFSET)));
        } catch (IOException removed) {
            return new State(false, "it has ended");
        }
    }

    /**
     * Returns the time in milliseconds since 1970 after which a job has certainly not run, if its keeper has ended.
     * That is now, unless no runtime has seen the job reach its deadline.
     */
    public long endMillis() {
        long now = System.currentTimeMillis();
        try {
            long deadline = ByteBuffer.wrap(Files.readAllBytes(stateFile))
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .getLong(0);
            long lateMillis = TimeUnit.NANOSECONDS.toMillis(Clocks.now().boot() - deadline) - MAX_CLOCK_LAG_MILLIS;
            return deadline == 0 ? now : now - Math.max(0, lateMillis);
        } catch (IOException removed) {
            return now;
        }
    }

    /** Returns whether this part of a multi-node job has died, and the file servers have all that it has written. */
    public boolean hasSyncedEnd() {
        try {
            byte[] bytes = Files.readAllBytes(stateFile);
            return bytes.length > SYNCED_END_OFFSET && bytes[SYNCED_END_OFFSET] != 0;
        } catch (IOException removed) {
            return false;
        }
    }

    /**
     * Connects the guard of a frozen further part to the guard of the first part, which a move has brought. Reports the
     * results of the part's last calls. Returns false after a failure.
     */
    public boolean follow(String firstMoveId) {
        return order("follow " + firstMoveId);
    }

    /** Leaves a directory out of the undo log. */
    public void ignore(String directory) {
        boolean unusedWhole = order("ignore " + directory);
    }

    /** Begins the work for a job that is complete. The lease ends with the job's first process. */
    public void watch(int firstPid) {
        boolean unusedWhole = order("watch " + firstPid);
    }

    /**
     * Keeps the lease after the end of the job's first process, until {@link #withdraw}. Must precede {@link #watch}.
     */
    public void deferEnd() {
        boolean unusedWhole = order("defer");
    }

    /**
     * Begins a new undo log for the frozen job. Returns false if the job's files cannot be rolled back to this moment.
     */
    public boolean beginLog(long number) {
        return order("begin " + number);
    }

    /**
     * Waits until the job's changes so far are on the disks, and confirms the lease. Returns whether the latest log is
     * whole.
     */
    public boolean sync() {
        return order("sync");
    }

    /** Like {@link #sync}, but also returns false if a sync has failed since the last call. */
    public boolean syncForCommit() {
        return order("sync commit");
    }

    /**
     * Allows a restart from the present label, if the latest log is whole and all parts have deadlines. Returns whether
     * it is allowed.
     */
    public boolean protect() {
        return order("protect");
    }

    /** Returns when no other node can restart the job. Only a new log ends this state. */
    public void withdraw(String cause) {
        boolean unusedWhole = order("withdraw " + cause);
    }

    /** Returns when the guard traces no process, so that the runtime can. */
    public void pauseTracing() {
        boolean unusedWhole = order("pause");
    }

    /** Lets the guard trace the processes again whose calls a signal could interrupt. */
    public void resumeTracing() {
        boolean unusedWhole = order("resume");
    }

    private synchronized boolean order(String text) {
        try (DescriptorPool pool = new DescriptorPool()) {
            int pidfd = pool.add(process.open());
            int socket = pool.add(Descriptors.copyFromProcess(pidfd, ORDERS_OF_RUNTIME));
            String number = System.nanoTime() + " "; // an earlier runtime may have left its answer
            long result = RUNTIME.call(
                    Nr.SENDTO, socket, number + text, number.length() + text.length(), MSG_NOSIGNAL | MSG_DONTWAIT);
            while (result > 0) {
                ByteBuffer answer = struct(ANSWER_BYTES);
                FileCalls.awaitEvents(socket, pidfd, TIMEOUT_MILLIS);
                result = RUNTIME.call(Nr.RECVFROM, socket, answer, ANSWER_BYTES, MSG_DONTWAIT);
                if (SystemCalls.text(answer, 0).startsWith(number)) {
                    return SystemCalls.text(answer, 0).endsWith(" 1");
                }
            }
            throw new IllegalStateException("the job's guard has ended, or does not answer");
        }
    }
}
