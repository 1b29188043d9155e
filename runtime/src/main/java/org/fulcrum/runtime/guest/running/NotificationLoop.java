package org.fulcrum.runtime.guest.running;

import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.SyscallRule;
import org.fulcrum.runtime.abi.SyscallTable;
import org.fulcrum.runtime.guest.link.HomeLink;
import org.fulcrum.runtime.guest.marshal.CallMarshal;
import org.fulcrum.runtime.guest.marshal.OutBuffers;
import org.fulcrum.runtime.guest.pending.EmptyPollCache;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.guest.pending.PendingCalls;
import org.fulcrum.runtime.guest.pending.PollThrottle;
import org.fulcrum.runtime.guest.pending.ThreadIds;
import org.fulcrum.runtime.linux.body.Notifications;
import org.fulcrum.runtime.linux.trace.StoppedCalls;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the system calls of one body, sends them to the home node, and reads results that arrive immediately. Each body
 * has one such thread. On kernels without wait-killable, the tracer thread takes the calls instead.
 */
public final class NotificationLoop {
    private static final Logger LOG = LoggerFactory.getLogger(NotificationLoop.class);

    private final BodyContext context;
    private final HomeLink home;
    private final ThreadIds threads;
    private final SignalDelivery signals;
    private final Runnable endBody;
    private final Notifications notifications;
    private final PendingCalls pendingCalls;
    private final CallMarshal marshal;
    private final EmptyPollCache emptyPolls;
    private final PollThrottle throttle;
    private final MailCalls mailCalls;
    private final UsageCalls usageCalls;
    private final GuestTimers timers;
    private final MemoryCalls memoryCalls;
    private final FileMappings fileMappings;
    private final Semaphore opened = new Semaphore(0);
    private final ReentrantLock callLock = new ReentrantLock();
    private final MappingWatch mappingWatch;
    private final long[] arguments = new long[6];
    private boolean ended;

    /**
     * Creates the loop of a body.
     *
     * @param endBody ends the body if the loop cannot continue
     */
    public NotificationLoop(Session session, Runnable endBody) {
        this.endBody = endBody;
        context = session.context();
        home = context.home();
        threads = context.threads();
        notifications = context.notifications();
        pendingCalls = context.pendingCalls();
        signals = session.signals();
        emptyPolls = session.emptyPolls();
        throttle = emptyPolls.throttle();
        usageCalls = session.usageCalls();
        timers = session.timers();
        memoryCalls = session.memoryCalls();
        fileMappings = session.fileMappings();
        mappingWatch = session.mappingWatch();
        int localPid = context.body().localPid();
        mailCalls = new MailCalls(notifications, localPid, session.mail());
        marshal = new CallMarshal(localPid, context.body().process().leader());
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
                marshal.frame().shrink();
            } finally {
                callLock.unlock();
            }
        }
    }

    private void takeCall(Notifications.Call call) {
        callLock.lock();
        try {
            if (!ended) {
                System.arraycopy(call.arguments(), 0, arguments, 0, arguments.length);
                handleCall(call.id(), call.tid(), call.nr());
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
            throttle.close();
            marshal.close();
        } finally {
            callLock.unlock();
        }
    }

    private void handleCall(long id, int hostTid, int nr) throws IOException {
        if (usageCalls.tryAnswer(id, hostTid, nr, arguments)) {
            return;
        }
        // A call that may wait is sent to the home node even now, and cancelled there. So a signal that arrives now
        // finds the call waiting.
        if (context.residency().isFrozen() && !StoppedCalls.mayWait(nr) && !UsageCalls.isMadeByVdso(nr)) {
            pendingCalls.postpone(hostTid, id, nr, arguments);
            return;
        }
        if (isEmptyPoll(nr)) {
            throttle.noteAnswer(System.nanoTime());
            notifications.answer(id, 0);
            return;
        }
        throttle.reset();
        if (mailCalls.tryAnswer(id, nr, arguments)) {
            return;
        }
        if (timers.usesTimerHere(nr, arguments) || memoryCalls.isNative(nr, arguments)) {
            notifications.continueCall(id);
            return;
        }
        if (nr == Nr.TIMER_GETOVERRUN && signals.answerOverrun(id, hostTid, (int) arguments[0])) {
            return;
        }
        SyscallRule rule = SyscallTable.builtIn().rule(nr, arguments);
        // The runtimes reach a body and its deputy through their first threads, so these must not end alone.
        boolean endsFirstThread = nr == Nr.EXIT && hostTid == context.body().localPid();
        if (endsFirstThread || memoryCalls.needsHome(nr, arguments)) {
            returnForCall(id, hostTid, nr, rule);
            return;
        }
        switch (rule.kind()) {
            case OWN, SELF, POLICY -> {
                if (!targetsOwnThread(rule) || signals.staysHome(nr, arguments)) {
                    forward(id, hostTid, nr, rule);
                } else if (rule.kind() == SyscallRule.Kind.OWN) {
                    signals.sendByCourier(id, hostTid, nr, arguments.clone());
                } else if (rule.kind() == SyscallRule.Kind.POLICY) {
                    PolicyCalls.execute(context, id, hostTid, rule, arguments);
                } else {
                    notifications.continueCall(
                            id); // safe: no other thread can change these arguments, which are numbers
                }
            }
            case LOCKING -> PolicyCalls.lockMemory(context, id, hostTid, rule, arguments.clone());
            case COUNTED -> usageCalls.answerUsage(id, hostTid, arguments);
            case FORWARD, BOTH, EXIT, END -> forward(id, hostTid, nr, rule);
            case ANONYMOUS -> mapFile(id, hostTid, nr, rule);
            case HOME, NATIVE, THREAD, ANSWERED, ABSENT -> returnForCall(id, hostTid, nr, rule);
        }
    }

    /**
     * Returns whether the call is a poll that finds nothing ready. After many such polls, pauses the thread and checks
     * again.
     */
    private boolean isEmptyPoll(int nr) {
        boolean cached = emptyPolls.contains(nr, arguments);
        if (cached && throttle.isPauseDue(System.nanoTime())) {
            throttle.pause();
            cached = emptyPolls.contains(nr, arguments);
        }
        return cached;
    }

    private void returnForCall(long id, int hostTid, int nr, SyscallRule rule) {
        context.returnForCall(hostTid, id, rule.name(), nr, arguments);
    }

    private boolean targetsOwnThread(SyscallRule rule) {
        int homeTid = (int) arguments[rule.threadArgument()];
        return homeTid == 0 ? rule.kind() != SyscallRule.Kind.OWN : threads.hostTidOf(homeTid) != 0;
    }

    private void mapFile(long id, int hostTid, int nr, SyscallRule rule) {
        if (!FileMappings.canMap(nr, arguments)) {
            returnForCall(id, hostTid, nr, rule);
            return;
        }
        fileMappings.start(new PendingCall(
                threads.homeTidOf(hostTid),
                hostTid,
                id,
                nr,
                arguments.clone(),
                rule,
                new OutBuffers(),
                null,
                System.nanoTime(),
                null));
    }

    private void forward(long id, int hostTid, int nr, SyscallRule rule) throws IOException {
        if (marshal.readsPendingSignal(nr, arguments)) {
            returnForCall(id, hostTid, nr, rule);
            return;
        }
        mappingWatch.beforeCall(nr, arguments);
        int homeTid = threads.homeTidOf(hostTid);
        long length = marshal.build(homeTid, nr, rule, arguments);
        if (length == CallMarshal.NEEDS_HOME) {
            returnForCall(id, hostTid, nr, rule);
        } else if (length < 0) {
            notifications.answer(id, length);
        } else {
            OutBuffers outs = marshal.frame().outs();
            long sequence = pendingCalls.register(new PendingCall(
                    homeTid,
                    hostTid,
                    id,
                    nr,
                    arguments.clone(),
                    rule,
                    outs,
                    marshal.mask(),
                    System.nanoTime(),
                    marshal.largeTransfer(homeTid)));
            home.sendCall(sequence, marshal.frame().memory(), (int) length);
            context.meter().countRequest(length);
            signals.cancelIfInterrupted(hostTid);
            home.reader().readWhile(() -> pendingCalls.isPending(sequence));
        }
    }
}
