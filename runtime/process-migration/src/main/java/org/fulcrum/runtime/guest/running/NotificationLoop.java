package org.fulcrum.runtime.guest.running;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import org.fulcrum.runtime.abi.HostHandler;
import org.fulcrum.runtime.abi.SyscallRule;
import org.fulcrum.runtime.abi.SyscallTable;
import org.fulcrum.runtime.linux.body.Notifications;
import org.fulcrum.runtime.linux.trace.StoppedCalls;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the system calls of one body, and passes each call to its handlers or to the home node. Each body has one such
 * thread. On kernels without wait-killable, the tracer thread takes the calls instead.
 */
public final class NotificationLoop {
    private static final Logger LOG = LoggerFactory.getLogger(NotificationLoop.class);

    private final BodyContext context;
    private final SignalDelivery signals;
    private final Runnable endBody;
    private final Notifications notifications;
    private final Map<HostHandler, CallHandler> handlers;
    private final CallForwarder forwarder;
    private final Semaphore opened = new Semaphore(0);
    private final ReentrantLock callLock = new ReentrantLock();
    private boolean ended;

    /**
     * Creates the loop of a body.
     *
     * @param endBody ends the body if the loop cannot continue
     */
    public NotificationLoop(Session session, Runnable endBody) {
        this.endBody = endBody;
        context = session.context();
        notifications = context.notifications();
        signals = session.signals();
        handlers = session.handlers();
        forwarder = session.forwarder();
    }

    /**
     * Starts the thread, which takes calls only after {@link #open}. The thread closes the notifications when the body
     * has ended.
     */
    public void start() {
        notifications.onCall(this::takeCall);
        Thread.ofPlatform().daemon().name("calls " + context.key()).start(this::run);
    }

    /** Lets the thread take calls. */
    public void open() {
        opened.release();
    }

    /** Frees the memory of large calls, unless a call is being handled. Callable from any thread. */
    public void shrinkBuffers() {
        if (callLock.tryLock()) {
            try {
                forwarder.shrinkBuffers();
            } finally {
                callLock.unlock();
            }
        }
    }

    private void takeCall(Notifications.Call call) {
        callLock.lock();
        try {
            if (!ended) {
                long[] arguments = call.arguments().clone();
                handleCall(new BodyCall(
                        call.id(), call.tid(), SyscallTable.builtIn().rule(call.nr(), arguments), arguments));
                signals.deliverHeldSignals(call.tid());
            }
        } catch (IOException e) {
            LOG.debug("cannot send calls of guest {} to its home node: {}", context.key(), e.getMessage());
            endBody.run();
        } catch (RuntimeException | Error e) {
            LOG.warn(LogEvent.GUEST_KILLED, "handling a call of guest {} failed, ending its body", context.key(), e);
            endBody.run();
        } finally {
            callLock.unlock();
        }
    }

    private void run() {
        boolean reported = false;
        opened.acquireUninterruptibly();
        try {
            notifications.serve();
            // No thread of the body is left. The home node must receive the exit status before the stream closes.
            reported = context.exitReport().await();
        } finally {
            if (!reported) {
                endBody.run(); // must precede close(): without a receiver, the body's calls would fail with ENOSYS
            }
            close();
        }
    }

    private void close() {
        callLock.lock();
        try {
            ended = true;
            notifications.close();
            forwarder.close();
        } finally {
            callLock.unlock();
        }
    }

    private void handleCall(BodyCall call) throws IOException {
        // A call that may wait is sent to the home node even now, and cancelled there. So a signal that arrives now
        // finds the call waiting.
        if (context.residency().isFrozen() && !StoppedCalls.mayWait(call.nr()) && !UsageCalls.isMadeByVdso(call.nr())) {
            context.pendingCalls().postpone(call.hostTid(), call.notification(), call.nr(), call.arguments());
            return;
        }
        for (HostHandler name : call.rule().hostHandlers()) {
            if (Objects.requireNonNull(handlers.get(name)).onCall(call)) {
                return;
            }
        }
        if (call.rule().kind().callClass() == SyscallRule.CallClass.FORWARDED) {
            forwarder.forward(call, 0);
        } else {
            context.returnForCall(call);
        }
    }
}
