package org.fulcrum.runtime.home;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.fulcrum.postal.codec.FrameWriter;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.HomeHandler;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.SyscallTable;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.Mirrors.Mirror;
import org.fulcrum.runtime.linux.net.CallChannel;
import org.fulcrum.runtime.linux.net.ReceivedFrame;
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

    private final DeputyState state;
    private final Deputy deputy;
    private final CallChannel channel;

    private final RuntimeDescriptors runtimeDescriptors;
    private final Epoll epoll;
    private final AtomicLong calls;
    private final ResultWriter results;
    private final MirrorCalls mirrorCalls;
    private final BorrowedCalls borrowedCalls;
    private final BorrowedPolls borrowedPolls;
    private final ReadAhead readAhead;
    private final MappedFiles mappedFiles;

    private long fileSizeLimit;
    private boolean refusalLogged;

    /**
     * Creates the service for one stream.
     *
     * @param epoll waits for the results of mirrors
     * @param calls counts the executed calls
     * @param fileSizeLimit the deputy's RLIMIT_FSIZE, or -1 if there is none
     */
    CallService(DeputyState state, CallChannel channel, Epoll epoll, AtomicLong calls, long fileSizeLimit) {
        this.state = state;
        this.channel = channel;
        this.epoll = epoll;
        this.calls = calls;
        this.fileSizeLimit = fileSizeLimit;
        deputy = state.deputy();
        runtimeDescriptors = new RuntimeDescriptors(deputy);
        results = new ResultWriter(channel, state);
        mappedFiles = new MappedFiles(deputy.mirrors(), state.files(), results);
        mirrorCalls = new MirrorCalls(state, results);
        readAhead = new ReadAhead(channel, state, mirrorCalls::onlyWait);
        borrowedCalls = new BorrowedCalls(state.descriptors(), results, readAhead, fileSizeLimit);
        borrowedPolls = new BorrowedPolls(state.descriptors(), results, state.readiness());
    }

    /** Handles the host's report of bytes that the program has taken from those that were read ahead. */
    void advanceOffset(ReceivedFrame report) throws IOException {
        readAhead.advanceOffset(report);
    }

    /** Frees the memory that large calls have needed. */
    void shrinkBuffers() {
        mirrorCalls.shrinkBuffers();
        readAhead.shrinkBuffers();
        state.store().shrink();
    }

    /** Informs the host if polls that found nothing ready may now have a result. */
    void reportOutdatedPolls() throws IOException {
        boolean unusedReported = results.reportOutdatedPolls();
    }

    /** Removes the files from the deputy that the body has unmapped. */
    void unmapUnusedFiles(BodyLayout body) {
        mappedFiles.unmapUnused(body, deputy.listenerCalls()::unmap);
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
            default -> execute(call);
        }
    }

    private void execute(CallRequest call) throws IOException {
        for (HomeHandler handler :
                SyscallTable.builtIn().rule(call.nr(), call.arguments()).homeHandlers()) {
            if (passTo(handler, call)) {
                return;
            }
        }
        mirrorCalls.start(call);
    }

    /** Passes a call to a handler. Returns true if the handler has answered the call, or has arranged its answer. */
    private boolean passTo(HomeHandler handler, CallRequest call) throws IOException {
        return switch (handler) {
            case EXIT -> {
                exit(call);
                yield true;
            }
            case THREADS -> deputy.mirrors().of(call.tid()) == null && answer(call, -Errno.ESRCH);
            case HIDING -> runtimeDescriptors.mustRefuse(call) && answer(call, -Errno.EBADF);
            case SIGNALFD -> {
                state.signalfdSignals().beforeCall(call, channel);
                yield false;
            }
            case DESCRIPTORS -> {
                state.readiness().beginChange(call.sequence());
                state.descriptors().dropChanged(call.nr(), call.arguments());
                yield false;
            }
            case OFFSETS -> {
                state.privateOffsets().beforeCall(call);
                yield false;
            }
            case CLOSE_RANGE -> answer(call, runtimeDescriptors.closeRange(call));
            case FILE_SIZE -> {
                if (BorrowedCalls.limitsFileSize(call)) {
                    fileSizeLimit = 0;
                    borrowedCalls.disableWrites();
                }
                yield false;
            }
            case REPEATS -> mirrorCalls.executing(call) || completeRepeated(call);
            // The result for a signalfd depends on the calling thread, so its mirror must poll.
            case POLLS -> !state.signalfdSignals().hasSignalfd() && borrowedPolls.execute(call);
            case TRANSFERS -> {
                long written = borrowedCalls.execute(call);
                if (written != BorrowedCalls.ANSWERED) {
                    mirrorCalls.start(call, written);
                }
                yield true;
            }
        };
    }

    private boolean answer(CallRequest call, long result) throws IOException {
        results.send(call, result);
        return true;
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

    /** Completes a call that the host repeats after a reconnect. Returns false if the call is new. */
    private boolean completeRepeated(CallRequest call) throws IOException {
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
                return mirrorCalls.answerFinished(call, 0); // an earlier runtime may have passed the call to the mirror
            }
        }
        return true;
    }

    private void exit(CallRequest call) throws IOException {
        if (call.nr() == Nr.EXIT_GROUP || deputy.mirrors().all().size() == 1) {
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
        state.settings().removeThread(mirror.tid());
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
                state.settings().addThread(made.tid(), made.localTid(), parent);
            }
        }
        FrameWriter writer = new FrameWriter(SMALL_FRAME_BYTES);
        channel.send(Frames.MIRROR, parent, writer.putLong(tid).payload());
    }
}
