package org.fulcrum.runtime.home;

import java.io.IOException;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.SettingsWatch;
import org.fulcrum.runtime.linux.deputy.SignalLog;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.sys.Epoll;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.linux.sys.SpinBudget;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.Wire;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that serves one deputy. Passes forwarded calls from the host's stream to a {@link CallService}, relays
 * signals, and detects the loss of the deputy or of the host.
 */
public final class DeputyLoop {
    private static final Logger LOG = LoggerFactory.getLogger(DeputyLoop.class);
    private static final int CANCEL_REPEAT_MILLIS = 2;
    private static final long PAUSE_TIMEOUT_NANOS = 15_000_000_000L;
    private static final long END_CHECK_MILLIS = 50;

    /** Maximum time that a result waits for signals that arrived before it, in nanoseconds. */
    private static final long SIGNALS_TIMEOUT_NANOS = 50_000_000;

    /**
     * The same while the listener waits for a processor. It has the program's priority, which is below the runtime's.
     */
    private static final long LISTENER_TIMEOUT_NANOS = 2_000_000_000;

    private static final long LISTENER_POLL_NANOS = 100_000;

    /** Maximum time between the loss of a dying process's memory and the end of the process, in milliseconds. */
    private static final int DYING_TIMEOUT_MILLIS = 1000;

    private static final long MAX_CALL_BYTES = ParasiteLayout.SLOT_DATA_BYTES;

    /**
     * Receiver of events that the loop does not handle itself. The methods run on the loop's thread and must not wait.
     */
    public interface Listener {
        /**
         * Handles a frame from the host about a move or the body.
         *
         * @param type type of the frame
         * @param sequence number of the command that the frame answers
         * @param payload payload of the frame
         */
        void control(int type, long sequence, byte[] payload);

        /** Handles the end of the deputy. Either the body requested the end, or the deputy was killed. */
        void deputyEnded();

        /** Handles the loss of the stream to the host. */
        void streamBroken(IOException cause);
    }

    private final Deputy deputy;
    private final AtomicLong calls;
    private final Epoll epoll = new Epoll();
    private final SpinBudget spin = new SpinBudget();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final DeputyState state;
    private final Readiness readiness;
    private final SignalfdSignals signalfdSignals;
    private final SignalRelay signalRelay;
    private final Thread thread;
    private volatile Link link;
    private volatile boolean stopped;
    private boolean ended;
    private int switchCount;
    private long callsAtShrink = -1;

    /** The objects that belong to one stream. */
    private record Link(FrameStream stream, Listener listener, CallService service) {}

    /**
     * Creates the loop for a deputy whose body is at the other end of a stream. {@link #start} starts the loop.
     *
     * @param signalMasks signals that each signalfd of the deputy reads, by descriptor number
     * @param calls counts the executed calls
     * @param fileSizeLimit the deputy's RLIMIT_FSIZE, or -1 if there is none
     * @param store stores the last result of each thread; the loop closes the store when it ends
     * @param files identifies and protects the files that the program maps
     * @param settings receives the program's own changes to its limits and threads
     */
    public DeputyLoop(
            Deputy deputy,
            FrameStream stream,
            Listener listener,
            Map<Integer, Long> signalMasks,
            AtomicLong calls,
            long fileSizeLimit,
            ResultStore store,
            FileServices files,
            SettingsWatch settings) {
        this.deputy = deputy;
        this.calls = calls;
        state = DeputyState.of(deputy, signalMasks, store, files, settings);
        readiness = state.readiness();
        signalfdSignals = state.signalfdSignals();
        link = link(stream, listener, fileSizeLimit);
        epoll.add(stream.socket().fd());
        signalRelay = new SignalRelay(deputy, epoll);
        signalfdSignals.setRelay(this::relaySignals);
        epoll.add(deputy.pidfd());
        epoll.add(readiness.fd());
        deputy.mirrors().all().values().forEach(m -> epoll.add(m.socket()));
        thread = Thread.ofPlatform()
                .daemon()
                .name("deputy " + deputy.mirrors().pid())
                .unstarted(this::run);
    }

    /**
     * Starts the loop's thread. The listener may receive events immediately, so the listener must know the loop before
     * this call.
     */
    public void start() {
        thread.start();
    }

    private Link link(FrameStream stream, Listener listener, long fileSizeLimit) {
        return new Link(stream, listener, new CallService(state, stream, epoll, calls, fileSizeLimit));
    }

    /**
     * Switches to another stream, over which the body is reachable from now on. The loop no longer reads the former
     * stream.
     *
     * @param tids tids of the body's threads
     * @return false if the loop has already ended because the former stream broke; the new stream is then not served
     */
    public boolean switchTo(FrameStream stream, Listener listener, Set<Integer> tids) {
        synchronized (tasks) {
            if (ended) {
                return false;
            }
            tasks.add(() -> {
                deputy.mirrors().surplus(tids).forEach(m -> link.service().endMirror(m, 0));
                epoll.remove(link.stream().socket().fd());
                readiness.unwatchAll();
                link.service().close();
                link = link(stream, listener, link.service().fileSizeLimit());
                switchCount++;
                epoll.add(stream.socket().fd());
                signalRelay.streamSwitched();
                announceSignals();
            });
        }
        epoll.wake();
        return true;
    }

    /**
     * Returns whether the loop has switched to another stream after the current one broke. If not, later switches are
     * rejected.
     */
    private boolean hasSwitched() {
        int before = switchCount;
        synchronized (tasks) {
            runTasks();
            ended = switchCount == before;
            return !ended;
        }
    }

    /**
     * Stops the relay of signals, which then stay pending at the deputy. Waits for the loop, because a signal that
     * reaches the body after its capture would be lost.
     *
     * @return false if the loop has not answered within 15 s; the body must not be captured then
     */
    public boolean pauseSignals() {
        CountDownLatch done = new CountDownLatch(1);
        tasks.add(() -> {
            signalRelay.setPaused(true);
            done.countDown();
        });
        epoll.wake();
        long deadline = System.nanoTime() + PAUSE_TIMEOUT_NANOS;
        try {
            while (!done.await(END_CHECK_MILLIS, TimeUnit.MILLISECONDS)
                    && thread.getState() != Thread.State.TERMINATED) {
                if (System.nanoTime() - deadline > 0) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Resumes the relay of signals after {@link #pauseSignals}. */
    public void resumeSignals() {
        tasks.add(() -> signalRelay.setPaused(false));
        epoll.wake();
    }

    /**
     * Frees the memory that large calls have needed, if there were calls since the last time. Callable from one thread.
     */
    public void shrinkBuffers() {
        long count = calls.get();
        if (count != callsAtShrink) {
            callsAtShrink = count;
            tasks.add(() -> {
                link.stream().shrinkBuffers();
                link.service().shrinkBuffers();
            });
            epoll.wake();
        }
    }

    /** Ends the loop and waits for its thread. The deputy continues to sleep. */
    public void stop() {
        stopped = true;
        epoll.wake();
        try {
            if (Thread.currentThread() != thread) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            // Before all tasks: a move may already wait to pause the relay.
            announceSignals();
            signalRelay.unconfirmed().forEach(this::relay);
            while (!stopped) {
                serveOneStream();
            }
        } catch (RuntimeException | Error e) {
            if (isDying()) {
                LOG.debug(
                        "deputy {} was killed during an operation",
                        deputy.mirrors().pid(),
                        e);
                link.listener().deputyEnded();
            } else {
                LOG.warn(
                        LogEvent.INTERNAL_ERROR,
                        "loop of deputy {} failed, giving up the connection to its host",
                        deputy.mirrors().pid(),
                        e);
                link.listener().streamBroken(new IOException("internal error: " + e.getMessage(), e));
            }
        } finally {
            link.service().close();
            state.close();
            epoll.close();
        }
    }

    /**
     * Returns whether the deputy is about to end. A dying process loses its memory first, so operations on this memory
     * fail.
     */
    private boolean isDying() {
        try (Epoll death = new Epoll()) {
            death.add(deputy.pidfd());
            return death.await(DYING_TIMEOUT_MILLIS) > 0;
        }
    }

    private void serveOneStream() {
        try {
            while (!stopped) {
                serveEvents();
            }
        } catch (IOException e) {
            if (!stopped && !hasSwitched()) {
                stopped = true;
                link.listener().streamBroken(e);
            }
        }
    }

    private void serveEvents() throws IOException {
        runTasks();
        signalfdSignals.checkQueue(link.stream());
        while (!stopped && link.stream().hasBufferedFrame()) {
            link.stream().receive();
            handleFrame();
        }
        if (stopped) {
            return;
        }
        int ready = await();
        for (int i = 0; i < ready && !stopped; i++) {
            handleEvent(epoll.readyDescriptor(i));
        }
    }

    /** Waits for the next event. */
    private int await() {
        if (link.service().mirrorCalls().repeatCancels()) {
            return epoll.await(CANCEL_REPEAT_MILLIS);
        }
        return epoll.await(spin, signalfdSignals.pollTimeoutMillis());
    }

    private void runTasks() {
        Runnable task;
        while ((task = tasks.poll()) != null) {
            task.run();
        }
    }

    private void handleEvent(int fd) throws IOException {
        if (fd == link.stream().socket().fd()) {
            if (link.stream().receiveNow()) { // a TLS record may contain no frame
                handleFrame();
            }
        } else if (fd == deputy.listenerSocket()) {
            relaySignal();
        } else if (fd == readiness.fd()) {
            link.service().reportOutdatedPolls();
        } else if (fd == deputy.pidfd()) {
            stopped = true;
            link.listener().deputyEnded();
        } else if (!epoll.isWakeUp(fd) && !link.service().mirrorCalls().finish(fd, this::relaySignals)) {
            epoll.remove(fd); // the mirror of this socket has ended
        }
    }

    /** Relays all signals that have arrived so far, so that the host gets them before the next result. */
    private void relaySignals() {
        long startNanos = System.nanoTime();
        boolean more = true;
        while (more && signalRelay.isListening()) {
            long waitedNanos = System.nanoTime() - startNanos;
            boolean coming =
                    !signalfdSignals.isListenerAsleep() && (signalfdSignals.isSignalComing() || signalRelay.hasNext());
            boolean relayed = relaySignal();
            boolean listenerIsLate = coming && !relayed && signalfdSignals.wasListenerRunnable();
            more = (relayed || coming)
                    && waitedNanos < (listenerIsLate ? LISTENER_TIMEOUT_NANOS : SIGNALS_TIMEOUT_NANOS);
            if (listenerIsLate && waitedNanos > LISTENER_POLL_NANOS) {
                LockSupport.parkNanos(LISTENER_POLL_NANOS); // the listener may need this thread's processor
            }
        }
    }

    /** Relays the next signal from the listener's socket. Returns false if there is none. */
    private boolean relaySignal() {
        SignalLog.LoggedSignal taken = signalRelay.takeNext();
        if (taken != null) {
            signalfdSignals.signalTaken(SignalInfo.signal(taken.info()));
            relay(taken);
        }
        return taken != null;
    }

    private void announceSignals() {
        try {
            signalfdSignals.announce(link.stream());
        } catch (IOException e) {
            LOG.debug("signals of signalfds not sent to the host: {}", e.getMessage());
        }
    }

    private void relay(SignalLog.LoggedSignal taken) {
        try {
            link.service().reportOutdatedPolls();
            signalRelay.send(link.stream(), taken);
        } catch (IOException e) {
            LOG.debug("signal {} not relayed to the body: {}", SignalInfo.signal(taken.info()), e.getMessage());
        }
    }

    private void handleFrame() throws IOException {
        FrameStream stream = link.stream();
        switch (stream.type()) {
            case Frames.CALL -> link.service().handle(new CallRequest(stream, MAX_CALL_BYTES));
            case Frames.FILE_OFFSET -> link.service().advanceOffset(stream);
            case Frames.CANCEL -> link.service().mirrorCalls().cancel((int) stream.sequence());
            case Frames.SIGNAL_QUEUED -> signalRelay.confirm(stream.sequence());
            case Frames.SIGNALS_WANTED -> signalfdSignals.leaveToListener(stream.payloadLong(0));
            case Frames.MAPPINGS -> link.service().unmapUnusedFiles(Wire.layout(stream.reader()));
            case Frames.NEED_MIRROR -> link.service().makeMirror((int) stream.sequence());
            case Frames.DROP_MIRROR -> link.service().endMirror((int) stream.sequence(), 0);
            default -> link.listener().control(stream.type(), stream.sequence(), stream.payload());
        }
    }

    /** Ends the deputy with the signal that ended its body, so that the parent process sees the same status. */
    public void killBy(int signal) {
        tasks.add(() ->
                DeputyDeath.kill(deputy.mirrors(), link.service().mirrorCalls().idleMirror(), signal));
        epoll.wake();
    }
}
