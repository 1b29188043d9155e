package org.fulcrum.runtime.home;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGXFSZ;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_NOSIGNAL;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.abi.TransferRules;
import org.fulcrum.runtime.linux.deputy.Mirrors;
import org.fulcrum.runtime.linux.deputy.Mirrors.Mirror;
import org.fulcrum.runtime.linux.deputy.SettingsWatch;
import org.fulcrum.runtime.linux.files.FileKinds;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.state.AwaitedAmount;
import org.fulcrum.runtime.linux.state.SocketTimeouts;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.CallLayout;
import org.jspecify.annotations.Nullable;

/** Passes calls to mirrors, and handles the result when a mirror's socket delivers it. Not thread-safe. */
final class MirrorCalls {
    private static final long BUFFER_ALIGNMENT = 64;
    private static final int MIN_PART_BYTES = 1 << 20;
    private static final int STAGING_BYTES = 4096;
    private static final int GETALL = 13;
    private static final int IPC_STAT = 2;
    private static final int SEM_NSEMS = 80; // offset in struct semid64_ds

    private static final Set<Integer> WAITS = Set.of(
            Nr.POLL,
            Nr.PPOLL,
            Nr.SELECT,
            Nr.PSELECT6,
            Nr.EPOLL_WAIT,
            Nr.EPOLL_PWAIT,
            Nr.ACCEPT,
            Nr.ACCEPT4,
            Nr.RECVFROM,
            Nr.WAIT4,
            Nr.WAITID);

    private final Mirrors mirrors;
    private final ResultWriter results;
    private final SettingsWatch settings;
    private final PrivateOffsets privateOffsets;
    private final Map<Integer, MirrorCall> callsByTid = new HashMap<>();
    private final Map<Integer, MirrorCall> callsBySocket = new HashMap<>();
    private final NativeMemory word = new NativeMemory(8);
    private NativeMemory staging = new NativeMemory(STAGING_BYTES);

    /** A call that a mirror is executing. */
    private static final class MirrorCall {
        final Mirror mirror;
        final CallRequest call;
        final long[] arguments;
        final long[] addresses;
        final int semaphores;
        final long writtenBefore;
        boolean cancelled;

        MirrorCall(
                Mirror mirror,
                CallRequest call,
                long[] arguments,
                long[] addresses,
                int semaphores,
                long writtenBefore) {
            this.writtenBefore = writtenBefore;
            this.semaphores = semaphores;
            this.mirror = mirror;
            this.call = call;
            this.arguments = arguments;
            this.addresses = addresses;
        }
    }

    MirrorCalls(DeputyState state, ResultWriter results) {
        settings = state.settings();
        mirrors = state.deputy().mirrors();
        privateOffsets = state.privateOffsets();
        this.results = results;
    }

    /** Returns whether the mirror of the calling thread is executing this call. */
    boolean executing(CallRequest call) {
        MirrorCall p = callsByTid.isEmpty() ? null : callsByTid.get(call.tid());
        return p != null && p.call.sequence() == call.sequence();
    }

    /** Returns whether all running calls of mirrors only wait for events, and so use no regular file. */
    boolean onlyWait() {
        return callsByTid.values().stream().allMatch(p -> WAITS.contains(p.call.nr()));
    }

    /** Returns a mirror that executes no call. If all mirrors execute calls, returns any mirror. */
    Mirror idleMirror() {
        return mirrors.all().values().stream()
                .filter(m -> !callsByTid.containsKey(m.tid()))
                .findFirst()
                .orElseGet(mirrors::any);
    }

    /** Sends a call to the mirror of the calling thread. */
    void start(CallRequest call) throws IOException {
        start(call, 0);
    }

    /**
     * Sends a call to the mirror of the calling thread. For a write, {@code written} bytes are already done and are
     * skipped.
     */
    void start(CallRequest call, long written) throws IOException {
        Mirror mirror = mirrors.of(call.tid());
        if (mirror == null) {
            results.send(call, -Errno.ESRCH);
            return;
        }
        long[] arguments = call.arguments().clone();
        long[] addresses = new long[call.bufferCount()];
        int semaphores = semaphores(call, mirror);
        long bytes = placeBuffers(call, mirror, arguments, addresses);
        suppressSigpipe(call.nr(), arguments);
        if (written > 0) {
            arguments[1] += written;
            arguments[2] -= written;
        }
        MirrorCall p = new MirrorCall(mirror, call, arguments, addresses, semaphores, written);
        Mirrors.LastCall last = mirrors.removeLastCall(mirror.tid());
        boolean sizeQueried = semaphores > 0; // the size query overwrote the old result: execute again
        if (last != null && last.sequence() == call.sequence() && last.result() != -Errno.EINTR && !sizeQueried) {
            long done = written + last.result();
            if (last.result() > 0
                    && TransferRules.transfersAllBytes(call.nr(), call.arguments())
                    && done < call.argument(2)
                    && (call.nr() != Nr.RECVFROM || awaitsAll(call))) {
                // This runtime interrupted the mirror when it took over the deputy. The remaining bytes must follow.
                long skipped = TransferRules.peeks(call.nr(), call.arguments()) ? 0 : done;
                start(call, skipped);
                if (executing(call)) {
                    results.begin(call, skipped); // stores the progress for the next runtime
                }
            } else {
                finish(p, last.result()); // the mirror executed the call for an earlier runtime
            }
            return;
        }
        long failed = writeInput(call, mirror, addresses, bytes);
        if (failed < 0) {
            results.send(call, failed);
            return;
        }
        callsByTid.put(mirror.tid(), p);
        callsBySocket.put(mirror.socket(), p);
        if (SettingsWatch.isChangedBy(call.nr(), arguments)) {
            settings.beginOwnChange(mirror.tid());
        }
        mirrors.send(mirror, call.sequence(), call.nr(), arguments);
    }

    /**
     * Answers a call that a mirror executed for an earlier runtime. Returns false if no mirror is known to have
     * executed the call.
     *
     * @param written number of bytes that were written before the mirror got the call
     */
    boolean answerFinished(CallRequest call, long written) throws IOException {
        Mirrors.LastCall last = mirrors.lastCall(call.tid());
        boolean known = last != null && last.sequence() == call.sequence();
        if (known) {
            start(call, written);
        }
        return known;
    }

    /**
     * Sets the arguments to the addresses of their buffers in the mirror's memory area. Returns the number of bytes
     * that the buffers need.
     */
    private long placeBuffers(CallRequest call, Mirror mirror, long[] arguments, long[] addresses) {
        long base = mirrors.dataAddress(mirror);
        long at = 0;
        for (int i = 0; i < call.bufferCount(); i++) {
            if (call.offsetInPage(i) >= 0) {
                at += call.offsetInPage(i) - (base + at) & PAGE_BYTES - 1;
            }
            addresses[i] = base + at;
            if (!call.isPointedFromBuffer(i)) {
                arguments[call.argumentOf(i)] = addresses[i];
            }
            at += call.length(i) + BUFFER_ALIGNMENT - 1 & -BUFFER_ALIGNMENT;
        }
        return at;
    }

    /** Writes the input buffers to the mirror's memory area. Returns 0 or a negative errno. */
    private long writeInput(CallRequest call, Mirror mirror, long[] addresses, long bytes) {
        if (bytes > ParasiteLayout.SLOT_DATA_BYTES) {
            return -Errno.ENOMEM;
        }
        long base = mirrors.dataAddress(mirror);
        long inEnd = 0;
        for (int i = 0; i < call.bufferCount(); i++) {
            if (call.isPointedFromBuffer(i)) {
                long pointerAt = addresses[call.argumentOf(i)] - base + call.pointerOffset(i);
                growStaging(pointerAt + Long.BYTES);
                staging.putLong(pointerAt, addresses[i]);
            }
            if (call.isInput(i)) {
                stage(call.inputAddress(i), addresses[i] - base, call.length(i));
                inEnd = addresses[i] - base + call.length(i);
            }
        }
        return inEnd == 0 ? 0 : mirrors.memory().writeFrom(mirrors.pid(), base, staging.address(), inEnd);
    }

    private void stage(long from, long at, int length) {
        growStaging(at + length);
        staging.copyFrom(at, from, length);
    }

    private void growStaging(long bytes) {
        if (bytes > staging.size()) {
            staging = staging.larger(bytes, staging.size());
        }
    }

    /** Frees the memory that large calls have needed. */
    void shrinkBuffers() {
        staging = staging.shrunkTo(STAGING_BYTES);
    }

    /**
     * Handles the result of a call, if a mirror that executes a call uses the socket. Returns false if no such mirror
     * uses it.
     *
     * @param signalsFirst relays all signals that have arrived, so that the program gets them before the result
     */
    boolean finish(int socket, Runnable signalsFirst) throws IOException {
        MirrorCall p = callsBySocket.get(socket);
        if (p == null) {
            return false;
        }
        Mirrors.Result result = mirrors.poll(p.mirror);
        if (result.present()) {
            if (Signals.returnsAfterSignals(p.call.nr())) {
                signalsFirst.run();
            }
            finish(p, result.value());
        } else if (result.ended()) {
            forget(p);
        }
        return true;
    }

    private void finish(MirrorCall p, long answer) throws IOException {
        if (answer == -Errno.EINTR && !p.cancelled) {
            // A late cancellation of the previous call interrupted this call, which must be repeated.
            mirrors.send(p.mirror, p.call.sequence(), p.call.nr(), p.arguments);
            return;
        }
        forget(p);
        if (answer > 0 && ThreadListing.isReadBy(p.call, mirrors)) {
            byte[] entries = mirrors.memory().read(mirrors.pid(), p.addresses[0], (int) answer);
            if (!ThreadListing.answer(p.call, entries, mirrors, results)) {
                start(p.call);
            }
            return;
        }
        if (SettingsWatch.isChangedBy(p.call.nr(), p.arguments)) {
            settings.endOwnChange(p.mirror.tid(), p.call.nr(), p.arguments, answer);
        }
        privateOffsets.afterCall(p.call, answer);
        long result = p.writtenBefore == 0 ? answer : p.writtenBefore + Math.max(0, answer);
        results.begin(p.call, p.writtenBefore);
        for (int i = 0; i < p.call.bufferCount(); i++) {
            if (p.call.isOutput(i)) {
                int valid = result < 0 ? validAfterFailure(p.call, i) : validBytes(p, i, result);
                long to = results.addOut(valid);
                if (valid > 0) {
                    mirrors.memory().readTo(mirrors.pid(), p.addresses[i], to, valid);
                }
            }
        }
        int flags = p.cancelled ? cancellationFlags(p.call, result) : 0;
        if (mayReadMore(p, result)) {
            flags |= CallLayout.FILLS_BUFFERS | (result < p.call.length(0) ? CallLayout.PARTLY_DONE : 0);
        }
        boolean partial = result > 0 || p.call.hasBufferWith(CallLayout.CONTINUED);
        if (partial ? PartialWrites.brokePipe(mirrors, p.call, result) : result == -Errno.EPIPE && raisesSigpipe(p)) {
            flags |= CallLayout.BROKEN_PIPE;
        }
        if (result == -Errno.EFBIG && !partial && isSignalPending(p.mirror, SIGXFSZ)) {
            flags |= CallLayout.FILE_TOO_LARGE;
        }
        long timeout = (flags & CallLayout.CANCELLED) == 0
                ? 0
                : SocketTimeouts.nanosOfMirrorCall(mirrors, p.call.nr(), p.call.argument(0));
        if (timeout > 0) {
            results.send(p.call.sequence(), timeout, flags | CallLayout.SOCKET_TIMEOUT);
        } else {
            results.send(p.call.sequence(), result, flags);
        }
    }

    /**
     * Returns whether the program may be able to read more bytes immediately. This is possible after a full part of a
     * larger read, or after a cancelled read.
     */
    private boolean mayReadMore(MirrorCall p, long result) {
        CallRequest call = p.call;
        return (call.nr() == Nr.READ || call.nr() == Nr.PREAD64)
                && result > 0
                && (p.cancelled || result >= MIN_PART_BYTES && result == call.length(0))
                && FileKinds.fillsBuffers(Path.of("/proc/" + mirrors.pid() + "/fd/" + (int) call.argument(0)));
    }

    /**
     * Returns the result flags for a call that the host has cancelled. The call may have ended without effect, or after
     * a part of a transfer that must be completed.
     */
    private int cancellationFlags(CallRequest call, long result) {
        if (result == -Errno.EINTR) {
            return CallLayout.CANCELLED;
        }
        return result > 0 && awaitsAll(call) ? CallLayout.PARTLY_DONE : 0;
    }

    /** Returns whether an interrupted call was waiting for all the bytes or messages that it requests. */
    private boolean awaitsAll(CallRequest call) {
        long awaited = AwaitedAmount.ofMirrorCall(mirrors, call.nr(), call.arguments());
        boolean hasOneBuffer = call.nr() == Nr.READ || call.nr() == Nr.RECVFROM;
        return awaited == AwaitedAmount.ALL || hasOneBuffer && awaited >= call.argument(2);
    }

    /**
     * Returns whether a signal is pending in a mirror. A write beyond RLIMIT_FSIZE raises SIGXFSZ, but a write beyond
     * the maximum size of the file system does not.
     */
    private static boolean isSignalPending(Mirror mirror, int signal) {
        return (ProcFs.statusMask(mirror.localTid(), "SigPnd") & Signals.bit(signal)) != 0;
    }

    /**
     * Returns how many bytes of a buffer to send back after a failed call. Such a call may still write information, for
     * example the required buffer size (name_to_handle_at(2)). Only buffers that were also input are sent back.
     */
    private static int validAfterFailure(CallRequest call, int buffer) {
        return call.isInput(buffer) && call.sizeOffset(buffer) < 0 ? call.length(buffer) : 0;
    }

    private int validBytes(MirrorCall p, int buffer, long result) {
        if (p.call.nr() == Nr.SEMCTL && (int) p.arguments[2] == GETALL) {
            return Math.min(p.call.length(buffer), Short.BYTES * p.semaphores);
        }
        int sizeAt = p.call.sizeOffset(buffer);
        if (sizeAt < 0) {
            return p.call.validBytes(buffer, result);
        }
        long failed = mirrors.memory().readTo(mirrors.pid(), p.addresses[0] + sizeAt, word.address(), Integer.BYTES);
        return failed < 0 ? 0 : Math.clamp(word.getInt(0), 0, p.call.length(buffer));
    }

    /**
     * Returns the number of semaphores in a set before semctl(2) with GETALL, and 0 before any other call. GETALL does
     * not report how many values it writes, so the size of the set must be queried first.
     */
    private int semaphores(CallRequest call, Mirror mirror) {
        if (call.nr() != Nr.SEMCTL || (int) call.argument(2) != GETALL) {
            return 0;
        }
        long at = mirrors.dataAddress(mirror);
        long failed = mirrors.call(mirror, Nr.SEMCTL, call.argument(0), 0, IPC_STAT, at);
        if (failed == 0) {
            failed = mirrors.memory().readTo(mirrors.pid(), at + SEM_NSEMS, word.address(), Integer.BYTES);
        }
        return failed == 0 ? word.getInt(0) : 0;
    }

    /**
     * Returns whether a write to a broken pipe or socket raises SIGPIPE. The mirror blocks this signal, so the host
     * must send it to the body.
     */
    private static boolean raisesSigpipe(MirrorCall p) {
        return switch (p.call.nr()) {
            case Nr.WRITE, Nr.WRITEV, Nr.PWRITE64, Nr.PWRITEV, Nr.PWRITEV2, Nr.SENDFILE, Nr.SPLICE, Nr.TEE -> true;
            case Nr.SENDTO, Nr.SENDMMSG -> (p.call.argument(3) & MSG_NOSIGNAL) == 0;
            case Nr.SENDMSG -> (p.call.argument(2) & MSG_NOSIGNAL) == 0;
            default -> false;
        };
    }

    /**
     * Prevents SIGPIPE in the mirror. There, the signal would stay pending until the program returns home, and the
     * program would get it twice.
     */
    private static void suppressSigpipe(int nr, long[] arguments) {
        switch (nr) {
            case Nr.SENDTO, Nr.SENDMMSG -> arguments[3] |= MSG_NOSIGNAL;
            case Nr.SENDMSG -> arguments[2] |= MSG_NOSIGNAL;
            default -> {}
        }
    }

    private void forget(MirrorCall p) {
        callsByTid.remove(p.mirror.tid());
        callsBySocket.remove(p.mirror.socket());
    }

    /** Cancels the call of a thread, if a mirror is executing the call. */
    void cancel(int tid) {
        @Nullable MirrorCall p = callsByTid.get(tid);
        if (p != null) {
            p.cancelled = true;
            mirrors.cancel(p.mirror);
        }
    }

    /**
     * Repeats all cancellations, because a mirror may have entered its call only after the first one. Returns whether a
     * cancelled call has not ended yet.
     */
    boolean repeatCancels() {
        boolean any = false;
        for (Iterator<MirrorCall> i = callsByTid.values().iterator(); i.hasNext(); ) {
            MirrorCall p = i.next();
            if (p.cancelled) {
                any = true;
                mirrors.cancel(p.mirror);
            }
        }
        return any;
    }
}
