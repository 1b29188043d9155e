package org.fulcrum.runtime.home;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.fulcrum.postal.codec.FrameWriter;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.Mirrors.Mirror;
import org.fulcrum.runtime.linux.deputy.SettingsWatch;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.sys.Epoll;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.platform.BodyLayout;
import org.fulcrum.runtime.platform.CallLayout;
import org.fulcrum.runtime.wire.Frames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the calls that arrive over one stream, or passes them to mirrors. Each call is executed only once, even if
 * the host sends it again. Not thread-safe: used only by the deputy's loop.
 */
final class CallService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CallService.class);
    private static final int SMALL_FRAME_BYTES = 4096;

    private final Deputy deputy;
    private final FrameStream stream;
    private final BorrowedDescriptors borrowedDescriptors;
    private final RuntimeDescriptors ownDescriptors;
    private final Epoll epoll;
    private final AtomicLong calls;
    private final ResultWriter results;
    private final MirrorCalls mirrorCalls;
    private final BorrowedCalls borrowedCalls;
    private final BorrowedPolls borrowedPolls;
    private final Readiness readiness;
    private final SignalfdSignals signalfdSignals;
    private final MappedFiles mappedFiles;
    private final SettingsWatch settings;
    private long fileSizeLimit;
    private boolean refusalLogged;

    /**
     * Creates the service for one stream.
     *
     * @param files identifies and protects the files that the program maps
     * @param settings receives the program's own changes to its limits and threads
     * @param epoll waits for the results of mirrors
     * @param calls counts the executed calls
     * @param fileSizeLimit the deputy's RLIMIT_FSIZE, or -1 if there is none
     */
    CallService(
            Deputy deputy,
            FrameStream stream,
            ResultStore store,
            BorrowedDescriptors borrowedDescriptors,
            Readiness readiness,
            SignalfdSignals signalfdSignals,
            FileServices files,
            SettingsWatch settings,
            Epoll epoll,
            AtomicLong calls,
            long fileSizeLimit) {
        this.deputy = deputy;
        this.stream = stream;
        this.borrowedDescriptors = borrowedDescriptors;
        this.readiness = readiness;
        this.signalfdSignals = signalfdSignals;
        this.settings = settings;
        this.epoll = epoll;
        this.calls = calls;
        this.fileSizeLimit = fileSizeLimit;
        ownDescriptors = new RuntimeDescriptors(deputy);
        results = new ResultWriter(stream, deputy.mirrors(), store, readiness, signalfdSignals);
        mappedFiles = new MappedFiles(deputy.mirrors(), files, results);
        mirrorCalls = new MirrorCalls(deputy.mirrors(), results, settings);
        borrowedCalls = new BorrowedCalls(borrowedDescriptors, results, fileSizeLimit);
        borrowedPolls = new BorrowedPolls(borrowedDescriptors, results, readiness);
    }

    /** Informs the host if polls that found nothing ready may now have a result. */
    void reportOutdatedPolls() throws IOException {
        boolean unusedReported = results.reportOutdatedPolls();
    }

    /** Removes the files from the deputy that the body has unmapped. */
    void unmapUnusedFiles(BodyLayout body) {
        mappedFiles.unmapUnused(
                body,
                v -> deputy.mirrors().controlBlocks().unmapByListener(deputy.listenerSlot(), deputy.listenerTid(), v));
    }

    /** Returns the calls that mirrors are executing. */
    MirrorCalls mirrorCalls() {
        return mirrorCalls;
    }

    /** Returns -1 if the deputy has no RLIMIT_FSIZE. Any other value means that there may be a limit. */
    long fileSizeLimit() {
        return fileSizeLimit;
    }

    /** Accepts a call and ensures that it is executed exactly once. */
    void handle(CallRequest call) throws IOException {
        if (!CallCheck.allows(call)) {
            refuse(call);
            return;
        }
        calls.incrementAndGet();
        switch (call.nr()) {
            case Nr.EXIT -> exitThread(call);
            case Nr.EXIT_GROUP -> endDeputy((int) call.argument(0));
            case CallLayout.CREATE_FILE -> {
                if (results.stateOf(call) == ResultStore.CallState.DONE) {
                    results.repeat(call);
                } else {
                    results.send(call, MemoryFile.make(deputy.mirrors(), call));
                }
            }
            case CallLayout.READ_PROC_FILE -> {
                if (results.stateOf(call) == ResultStore.CallState.DONE) {
                    results.repeat(call);
                } else {
                    borrowedCalls.figureReads().completeRead(call);
                }
            }
            case CallLayout.MAP_FILE -> mappedFiles.map(call);
            case CallLayout.READ_MAPPING -> mappedFiles.readPart(call);
            default -> {
                if (deputy.mirrors().of(call.tid()) == null) {
                    // This thread does not exist, so there is also no memory for the buffers of its call.
                    results.send(call, -Errno.ESRCH);
                    return;
                }
                if (ownDescriptors.mustRefuse(call)) {
                    results.send(call, -Errno.EBADF);
                    return;
                }
                signalfdSignals.beforeCall(call, stream);
                if (BorrowedDescriptors.changedBy(call.nr()) || SignalfdSignals.changedBy(call.nr())) {
                    readiness.beginChange(call.sequence());
                    borrowedDescriptors.dropChanged(call.nr(), call.arguments());
                }
                borrowedDescriptors.dropForFlags(call.nr(), call.arguments());
                if (call.nr() == Nr.CLOSE_RANGE) {
                    results.send(call, ownDescriptors.closeRange(call));
                    return;
                }
                if (BorrowedCalls.limitsFileSize(call)) {
                    fileSizeLimit = 0;
                    borrowedCalls.disableWrites();
                }
                execute(call);
            }
        }
    }

    private void refuse(CallRequest call) throws IOException {
        if (!refusalLogged) {
            refusalLogged = true;
            LOG.warn(
                    LogEvent.CALL_REFUSED,
                    "refused call {} that the host of process {} requested: the syscall table does not forward it in this form; further refusals are not logged",
                    call.nr(),
                    deputy.mirrors().pid());
        }
        results.send(call, -Errno.EPERM);
    }

    private void execute(CallRequest call) throws IOException {
        if (mirrorCalls.executing(call)) {
            return; // the host repeated the call after a reconnect
        }
        switch (results.stateOf(call)) {
            case DONE -> results.repeat(call);
            case DONE_IN_FILE -> borrowedCalls.repeatRead(call);
            case BEGUN -> {
                long written = borrowedCalls.writtenBefore(call);
                if (!BorrowedCalls.canExecute(call) || written > 0) {
                    mirrorCalls.start(call, written);
                } else if (!mirrorCalls.answerFinished(call, 0)) {
                    borrowedCalls.completeInterrupted(call);
                }
            }
            case NEW -> {
                if (mirrorCalls.answerFinished(call, 0)) {
                    return; // an earlier runtime had passed the call to the mirror
                }
                if (BorrowedPolls.canExecute(call)) {
                    // The result for a signalfd depends on the calling thread, so its mirror must poll.
                    if (signalfdSignals.hasSignalfd() || !borrowedPolls.execute(call)) {
                        mirrorCalls.start(call);
                    }
                    return;
                }
                long written = borrowedCalls.execute(call);
                if (written != BorrowedCalls.ANSWERED) {
                    mirrorCalls.start(call, written);
                }
            }
        }
    }

    private void exitThread(CallRequest call) throws IOException {
        if (deputy.mirrors().all().size() == 1) {
            endDeputy((int) call.argument(0)); // the signal listener alone must not keep the process alive
            return;
        }
        endMirror(call.tid(), (int) call.argument(0));
        results.send(call, 0);
    }

    /** Ends the mirror of a thread, if the thread has a mirror. */
    void endMirror(int tid, int code) {
        Mirror mirror = deputy.mirrors().of(tid);
        if (mirror != null) {
            endMirror(mirror, code);
        }
    }

    /** Ends a mirror. */
    void endMirror(Mirror mirror, int code) {
        epoll.remove(mirror.socket());
        settings.removeThread(mirror.tid());
        deputy.mirrors().end(mirror, code);
    }

    private void endDeputy(int code) {
        deputy.mirrors().send(mirrorCalls.idleMirror(), Nr.EXIT_GROUP, new long[] {code});
    }

    /** Releases the resources that belong to the stream. */
    @Override
    public void close() {
        borrowedCalls.close();
    }

    /**
     * Creates a mirror for a new thread of the body, and sends its tid to the host. The mirror of the parent thread
     * creates the new mirror.
     */
    void makeMirror(int parent) throws IOException {
        Mirror mirror = deputy.mirrors().of(parent);
        long tid = mirror == null ? -Errno.ESRCH : deputy.mirrors().spawnMirror(mirror, deputy.minDescriptor());
        if (tid > 0) {
            Mirror made = deputy.mirrors().of((int) tid);
            if (made != null) {
                epoll.add(made.socket());
                settings.addThread(made.tid(), made.localTid(), parent);
            }
        }
        FrameWriter writer = new FrameWriter(SMALL_FRAME_BYTES);
        stream.send(Frames.MIRROR, parent, writer.putLong(tid).payload());
    }
}
