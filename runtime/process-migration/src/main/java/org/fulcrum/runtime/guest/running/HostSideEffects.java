package org.fulcrum.runtime.guest.running;

import java.io.IOException;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.core.residency.HostedBody;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.guest.pending.ThreadIds;
import org.fulcrum.runtime.linux.body.Body;
import org.fulcrum.runtime.linux.body.Notifications;
import org.fulcrum.runtime.linux.body.SessionWeight;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * Repeats calls on this node that the home node has already executed. These calls set limits and priorities that this
 * node's kernel enforces, and names that it shows. Not thread-safe: used only by the thread that reads the stream.
 */
final class HostSideEffects implements CallHandler {
    private static final int LIMIT_BYTES = 16;

    private final Body body;
    private final HostedBody residency;
    private final ThreadIds threads;
    private final int minNice;
    private final BodyUsage usage;
    private final Notifications notifications;
    private final RemoteMemory memory = new RemoteMemory();
    private final NativeMemory limit = new NativeMemory(LIMIT_BYTES);

    /**
     * Creates the repetition of calls for one body.
     *
     * @param usage resource usage of the program
     */
    HostSideEffects(BodyContext context, BodyUsage usage) {
        body = context.body();
        residency = context.residency();
        threads = context.threads();
        minNice = context.ofOtherSite() ? 0 : Integer.MIN_VALUE; // guests of other sites get no raised priority
        this.usage = usage;
        notifications = context.notifications();
    }

    @Override
    public boolean onResult(PendingCall call, CallResult result) throws IOException {
        boolean continues = result.writeOutput() >= 0 && repeat(call);
        if (continues) {
            notifications.continueCall(call.notification());
        }
        return continues;
    }

    /**
     * Repeats a call that has succeeded on the home node. If this runtime may not raise a limit or priority, the lower
     * value remains on this node. The program still sees the new value, which applies on the home node.
     *
     * @return whether the thread itself must also make the call on this node
     */
    private boolean repeat(PendingCall call) {
        int targetArgument = call.rule().threadArgument();
        int target = targetArgument < 0 ? 0 : (int) call.arguments()[targetArgument];
        int hostTid = target == 0 ? call.hostTid() : threads.hostTidOf(target);
        if (hostTid == 0) { // the call concerns another process
            return false;
        }
        long[] arguments = call.arguments();
        switch (call.rule().nr()) {
            case Nr.SETPRIORITY -> {
                Kernel.call(Nr.SETPRIORITY, arguments[0], hostTid, Math.max(minNice, (int) arguments[2]));
                body.tracer().post(() -> {
                    if (!residency.isFrozen()) {
                        SessionWeight.adapt(body.process());
                    }
                });
            }
            case Nr.SETRLIMIT -> limit(arguments[0], arguments[1]);
            case Nr.PRLIMIT64 -> limit(arguments[1], arguments[2]);

            case Nr.MUNLOCKALL -> {
                body.endFutureLocks();
                return true;
            }
            default -> {
                return true;
            }
        }
        return false;
    }

    private void limit(long resource, long pointer) {
        if (pointer != 0 && memory.readTo(body.localPid(), pointer, limit.address(), LIMIT_BYTES) == 0) {
            ResourceLimits.setForBody(
                    body.localPid(), resource, limit.getLong(0), limit.getLong(8), usage.clockOffsetNanos());
        }
    }
}
