package org.fulcrum.runtime.job.caller;

import static org.fulcrum.runtime.abi.OpenFlags.AT_EMPTY_PATH;
import static org.fulcrum.runtime.abi.PollEvents.POLLHUP;
import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_NOSIGNAL;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_PEEK;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_SEQPACKET;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.TracedProcess;

/** The runtime's connection to the stub of a job (native-btl/keeper/stub.c). */
public final class Stub implements AutoCloseable {
    private static final String NAME = "fulcrum-keeper";
    private static final long START_TIMEOUT_NANOS = 10_000_000_000L;
    private static final long POLL_NANOS = 1_000_000;
    private static final int RUNTIME_END = 1;
    private static final int REPORT_BYTES = 16;

    private final int socket;

    /** A signal that the stub has received. */
    public record Report(int signal, boolean toGroup, int senderPid, int senderUid) {}

    /** Connects to a stub. Throws {@link KernelException} if the stub has ended. */
    public Stub(ProcessId process) {
        try (DescriptorPool pool = new DescriptorPool()) {
            socket = (int) Kernel.check(
                    Descriptors.copyFromProcess(pool.add(process.open()), RUNTIME_END), "connecting to a stub");
        }
    }

    /**
     * Makes a stopped process execute the stub, and detaches from the process.
     *
     * @param movedSignals mask of the pending signals that have moved with the job
     */
    public static void replace(TracedProcess process, Path program, String jobId, long movedSignals) {
        process.threads().stream().filter(tid -> tid != process.leader()).forEach(process::endThread);
        SystemCalls calls = SystemCalls.in(process, process.leader());
        calls.require("close_range", Nr.CLOSE_RANGE, 0, -1, 0);
        calls.call(Nr.CHDIR, "/");
        calls.require("socketpair", Nr.SOCKETPAIR, AF_UNIX, SOCK_SEQPACKET, 0, ints(0, 0));
        int file;
        try (DescriptorPool pool = new DescriptorPool()) { // the user may have no access to the program's directory
            file = process.descriptors().give(pool.add(Descriptors.openForReading(program.toString())));
        }
        Injection.Payload payload = process.injection().new Payload();
        long[] words = Stream.of(NAME, "stub", jobId, Long.toHexString(movedSignals))
                .mapToLong(word -> payload.add((word + "\0").getBytes(StandardCharsets.US_ASCII)))
                .toArray();
        long arguments = payload.add(head(longs(words), words.length * Long.BYTES));
        long zero = payload.reserve(Long.BYTES); // ends the arguments; also the empty path and environment
        payload.write();
        // Untraced, because DeputyGuard kills a traced process that starts a program.
        process.injection()
                .startCall(
                        process.pid(),
                        process.stopRegisters(process.leader()),
                        Nr.EXECVEAT,
                        file,
                        zero,
                        arguments,
                        zero,
                        AT_EMPTY_PATH);
        process.ptrace().detach(process.pid());
        long deadline = System.nanoTime() + START_TIMEOUT_NANOS;
        while (ProcFs.executable(process.pid())
                .filter(path -> !path.contains(NAME))
                .isPresent()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException("the stub has not started within 10 s");
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** Returns a descriptor that is readable when the stub has a report or has ended. */
    public int fd() {
        return socket;
    }

    public boolean hasEnded() {
        return (FileCalls.events(socket) & POLLHUP) != 0;
    }

    /** Returns the oldest report. It stays for the next runtime until {@link #removeReport}. */
    public Optional<Report> nextReport() {
        ByteBuffer r = struct(REPORT_BYTES);
        return RUNTIME.call(Nr.RECVFROM, socket, r, REPORT_BYTES, MSG_PEEK | MSG_DONTWAIT) > 0
                ? Optional.of(new Report(r.getInt(), r.getInt() != 0, r.getInt(), r.getInt()))
                : Optional.empty();
    }

    public void removeReport() {
        RUNTIME.call(Nr.RECVFROM, socket, struct(REPORT_BYTES), REPORT_BYTES, MSG_DONTWAIT);
    }

    /** Makes the stub end with a status of wait(2). */
    public void end(int waitStatus) {
        RUNTIME.call(Nr.SENDTO, socket, ints(waitStatus), Integer.BYTES, MSG_NOSIGNAL | MSG_DONTWAIT);
    }

    @Override
    public void close() {
        Descriptors.close(socket);
    }
}
