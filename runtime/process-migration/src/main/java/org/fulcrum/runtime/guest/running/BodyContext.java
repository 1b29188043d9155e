package org.fulcrum.runtime.guest.running;

import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.core.residency.HostedBody;
import org.fulcrum.runtime.guest.link.ExitReport;
import org.fulcrum.runtime.guest.link.HomeLink;
import org.fulcrum.runtime.guest.marshal.RequestFrame;
import org.fulcrum.runtime.guest.pending.CallMeter;
import org.fulcrum.runtime.guest.pending.PendingCalls;
import org.fulcrum.runtime.guest.pending.ThreadIds;
import org.fulcrum.runtime.linux.body.Body;
import org.fulcrum.runtime.linux.body.Notifications;
import org.fulcrum.runtime.platform.HomecomingCause;

/**
 * Objects that all parts of a running body share.
 *
 * @param ofOtherSite whether the home node belongs to another site
 * @param body the body's process on this node
 * @param threads tids of the body's threads
 * @param home connection to the home node
 * @param residency whether the body may run
 * @param notifications receives the body's system calls
 * @param pendingCalls calls that the home node is executing
 * @param meter counts the forwarded calls
 * @param exitReport reports the end of the body to the home node
 */
public record BodyContext(
        boolean ofOtherSite,
        Body body,
        ThreadIds threads,
        HomeLink home,
        HostedBody residency,
        Notifications notifications,
        PendingCalls pendingCalls,
        CallMeter meter,
        ExitReport exitReport) {
    private static final int MAX_PATH_BYTES = 4096;

    /** Returns the process to which the body belongs. The key changes when the job of the process moves. */
    ProcessKey key() {
        return home.key();
    }

    /**
     * Brings the program home for a call that can only be made there. The calling thread waits until the body is
     * stopped, and then repeats the call.
     *
     * @param cause reason that the home node receives
     */
    void returnForCall(int hostTid, long notification, String cause) {
        returnForCall(hostTid, notification, HomecomingCause.of(cause));
    }

    private void returnForCall(int hostTid, long notification, HomecomingCause cause) {
        pendingCalls.holdUntilStop(hostTid, notification);
        if (residency.isFrozen()) { // the body may have been stopped just before the thread began to wait
            pendingCalls.releaseHeld(-Errno.ERESTARTNOINTR);
        }
        home.requests().request(cause);
    }

    /** Like {@link #returnForCall(int, long, String)}. The cause is the call's name and its file. */
    void returnForCall(int hostTid, long notification, String name, int nr, long[] arguments) {
        String path = switch (nr) {
            case Nr.OPEN -> path(arguments[0]);
            case Nr.OPENAT, Nr.OPENAT2 -> path(arguments[1]);
            default -> "";
        };
        returnForCall(
                hostTid,
                notification,
                path.isEmpty() ? HomecomingCause.of(name, nr, arguments) : HomecomingCause.of(name, path));
    }

    /** Brings the program home for a call that has not been forwarded. */
    void returnForCall(BodyCall call) {
        returnForCall(call.hostTid(), call.notification(), call.rule().name(), call.nr(), call.arguments());
    }

    private String path(long address) {
        RequestFrame frame = new RequestFrame(body.localPid());
        frame.begin(new long[6]);
        return frame.addString(0, address) < 0 ? "" : frame.firstString(MAX_PATH_BYTES);
    }

    /**
     * Runs the code that answers a call on the tracer thread. If the body is frozen by then, the code does not run, and
     * the calling thread repeats its call later.
     */
    void answerOnTracer(int hostTid, long notification, Runnable answer) {
        body.tracer().post(() -> {
            if (residency.isFrozen()) {
                pendingCalls.answerRestart(hostTid, notification, -Errno.ERESTARTNOINTR);
            } else {
                answer.run();
            }
        });
    }
}
