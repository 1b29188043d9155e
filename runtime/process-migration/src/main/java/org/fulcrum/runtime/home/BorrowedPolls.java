package org.fulcrum.runtime.home;

import static org.fulcrum.runtime.abi.PollEvents.POLLIN;

import java.io.IOException;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.home.BorrowedDescriptors.DescriptorCopy;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.CallLayout;
import org.jspecify.annotations.Nullable;

/**
 * Executes poll(2) and epoll_wait(2) immediately, if these calls do not have to wait. Uses this runtime's own copies of
 * the deputy's descriptors ({@link BorrowedDescriptors}).
 */
final class BorrowedPolls {
    private static final int POLL_BYTES = 8;
    private static final int EVENTS = 4;
    private static final int REVENTS = 6;
    private static final int EVENT_BYTES = 12;

    private final BorrowedDescriptors descriptors;
    private final ResultWriter results;
    private final Readiness readiness;
    private final NativeMemory pollArray = new NativeMemory((long) POLL_BYTES * Readiness.MAX_WATCHED);
    private final NativeMemory answer = new NativeMemory((long) POLL_BYTES * Readiness.MAX_WATCHED);

    BorrowedPolls(BorrowedDescriptors descriptors, ResultWriter results, Readiness readiness) {
        this.descriptors = descriptors;
        this.results = results;
        this.readiness = readiness;
    }

    /** Executes a call and sends its result. Returns false if the mirror must execute the call. */
    boolean execute(CallRequest call) throws IOException {
        if (call.bufferCount() != 1) {
            return false;
        }
        return call.nr() == Nr.POLL ? poll(call) : epollWait(call);
    }

    private boolean poll(CallRequest call) throws IOException {
        int count = call.length(0) / POLL_BYTES;
        if (count > Readiness.MAX_WATCHED || !copyArray(call.inputAddress(0), count)) {
            return false;
        }
        boolean waits = (int) call.argument(2) != 0;
        long ready = Kernel.call(Nr.POLL, pollArray.address(), count, 0);
        if (ready < 0 || ready == 0 && waits) {
            return false;
        }
        boolean quiet = ready == 0 && watchAll(count);
        results.begin(call);
        answer.copyFrom(0, call.inputAddress(0), call.length(0));
        for (long at = REVENTS; at < call.length(0); at += POLL_BYTES) {
            answer.putShort(at, pollArray.getShort(at));
        }
        results.addOut(answer, call.length(0));
        if (ready > 0) {
            results.relaySignalsFirst();
        }
        results.send(call.sequence(), ready, quiet ? CallLayout.QUIET : 0);
        return true;
    }

    /**
     * Copies an array of struct pollfd, with the numbers of the borrowed copies instead of the deputy's numbers.
     * Returns false if a descriptor is not open, or if there are too many copies.
     */
    private boolean copyArray(long from, int count) {
        pollArray.copyFrom(0, from, (long) POLL_BYTES * count);
        for (int i = 0; i < count; i++) {
            int fd = pollArray.getInt((long) POLL_BYTES * i);
            @Nullable DescriptorCopy b = fd < 0 ? null : descriptors.get(fd);
            if (fd >= 0 && b == null) {
                return false;
            }
            pollArray.putInt((long) POLL_BYTES * i, b == null ? -1 : b.fd());
        }
        return true;
    }

    private boolean watchAll(int count) {
        boolean all = true;
        for (int i = 0; i < count && all; i++) {
            int fd = pollArray.getInt((long) POLL_BYTES * i);
            all = fd < 0 || readiness.watch(fd, pollArray.getShort((long) POLL_BYTES * i + EVENTS));
        }
        return all;
    }

    private boolean epollWait(CallRequest call) throws IOException {
        DescriptorCopy b = descriptors.get((int) call.argument(0));
        if (b == null) {
            return false;
        }
        boolean waits = (int) call.argument(3) != 0;
        results.begin(call);
        long to = results.addOut(call.length(0));
        long ready = Kernel.call(Nr.EPOLL_WAIT, b.fd(), to, call.argument(2), 0);
        if (ready < 0 || ready == 0 && waits) {
            results.abandon();
            return false;
        }
        results.trimLast(call.length(0), (int) ready * EVENT_BYTES);
        boolean quiet = ready == 0 && readiness.watch(b.fd(), POLLIN);
        if (ready > 0) {
            results.relaySignalsFirst();
        }
        results.send(call.sequence(), ready, quiet ? CallLayout.QUIET : 0);
        return true;
    }
}
