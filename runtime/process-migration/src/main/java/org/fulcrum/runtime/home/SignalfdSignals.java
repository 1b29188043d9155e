package org.fulcrum.runtime.home;

import java.io.IOException;
import java.util.Map;
import org.fulcrum.postal.codec.FrameWriter;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.ListenerStatus;
import org.fulcrum.runtime.linux.net.CallChannel;
import org.fulcrum.runtime.linux.proc.SignalDescriptors;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.wire.Frames;

/**
 * Handles signals that the deputy's signalfds read. These signals stay in the deputy's queue, where a mirror finds
 * them, and the deputy's listener ignores them.
 *
 * <p>A thread of the body may also want such a signal, because it does not block the signal or waits for it. Only the
 * host knows which signals the threads want. So if such a signal is pending, the host is asked. A signal that a thread
 * wants is then left to the listener. Without a signalfd, this class costs nothing. Not thread-safe: used only by the
 * deputy's loop.
 */
final class SignalfdSignals implements AutoCloseable {
    /**
     * Poll interval for the deputy's signal queue, in milliseconds. A thread waits at most this long for a signal that
     * a signalfd also reads.
     */
    static final int POLL_INTERVAL_MILLIS = 20;

    private static final int FRAME_BYTES = 16;

    private final Deputy deputy;
    private final Readiness readiness;
    private final NativeMemory mask = new NativeMemory(Long.BYTES);
    private Map<Integer, Long> masks;
    private long signalfdMask;
    private long released;
    private boolean masksStale;
    private long lastCheckNanos = System.nanoTime();
    private final ListenerStatus listener;
    private Runnable relay = () -> {};

    /**
     * Creates the handling for one deputy, whose listener already ignores these signals.
     *
     * @param masks signals that each signalfd of the deputy reads, by descriptor number
     */
    SignalfdSignals(Deputy deputy, Readiness readiness, Map<Integer, Long> masks) {
        this.deputy = deputy;
        this.readiness = readiness;
        listener = new ListenerStatus(deputy.listenerTid());
        this.masks = masks;
        signalfdMask = SignalDescriptors.union(masks);
    }

    /** Returns whether the deputy has a signalfd. The results of polls and reads then depend on the calling thread. */
    boolean hasSignalfd() {
        return signalfdMask != 0;
    }

    /** Returns how long the loop may wait for other events, in milliseconds. Returns -1 if there is no limit. */
    int pollTimeoutMillis() {
        return hasSignalfd() || masksStale ? POLL_INTERVAL_MILLIS : -1;
    }

    /** Handles a call that may create, change or close a signalfd. Must run before the call is executed. */
    void beforeCall(CallRequest call, CallChannel channel) throws IOException {
        switch (call.nr()) {
            case Nr.SIGNALFD, Nr.SIGNALFD4 -> {
                masksStale = true;
                if (call.bufferCount() == 1) {
                    mask.copyFrom(0, call.inputAddress(0), Long.BYTES);
                    setWatched(signalfdMask | mask.getLong(0), channel);
                }
            }
            case Nr.CLOSE -> masksStale |= masks.containsKey((int) call.argument(0));
            case Nr.DUP2, Nr.DUP3 -> masksStale |= masks.containsKey((int) call.argument(1));
            case Nr.CLOSE_RANGE -> masksStale |= hasSignalfd();
            default -> {}
        }
    }

    /** Informs the host which signals the signalfds read. The host needs this information for all later signals. */
    void announce(CallChannel channel) throws IOException {
        sendReport(channel, 0);
    }

    /** Reads the masks of the signalfds again, after all calls that may have changed them have been executed. */
    void refreshMasks(CallChannel channel) throws IOException {
        if (masksStale && readiness.noChangeInProgress()) {
            masksStale = false;
            masks = SignalDescriptors.of(deputy.mirrors().pid());
            setWatched(SignalDescriptors.union(masks), channel);
        }
    }

    /** Checks the deputy's signal queue, if the poll interval has elapsed. */
    void checkQueue(CallChannel channel) throws IOException {
        if (!hasSignalfd() && !masksStale || System.nanoTime() - lastCheckNanos < POLL_INTERVAL_MILLIS * 1_000_000L) {
            return;
        }
        lastCheckNanos = System.nanoTime();
        refreshMasks(channel);
        listener.read();
        long waiting = listener.pendingSignalMask() & signalfdMask;
        if ((released & ~waiting) != 0) {
            released &= waiting;
            updateListener();
        }
        if ((waiting & ~released) != 0) {
            sendReport(channel, waiting & ~released);
        }
    }

    /** Notes that the listener has taken a signal. If the same signal arrives again, the host is asked again. */
    void signalTaken(int signal) {
        if ((released & Signals.bit(signal)) != 0) {
            released &= ~Signals.bit(signal);
            updateListener();
        }
    }

    /** Sets the task that relays all signals that the listener has taken or is about to take. */
    void setRelay(Runnable newRelay) {
        relay = newRelay;
    }

    /**
     * Relays all pending signals before the next result. The result may contain data that was sent after these signals.
     */
    void relayPending() {
        relay.run();
    }

    /**
     * Returns whether the listener sleeps. All signals that it has taken are then in its socket, or wait for room
     * there.
     */
    boolean isListenerAsleep() {
        return listener.isAsleep();
    }

    /** Returns whether a signal is pending that the listener will take, or is taking now. */
    boolean isSignalComing() {

        listener.read();
        return listener.running()
                || (listener.pendingSignalMask() & SignalDescriptors.listenerMask(signalfdMask & ~released)) != 0;
    }

    /** Returns whether the listener was running or ready to run at the last {@link #isSignalComing}. */
    boolean wasListenerRunnable() {
        return listener.running();
    }

    /**
     * Leaves signals to the listener, because threads of the body want them.
     *
     * @param wanted the signals, with bit N-1 for signal N
     */
    void leaveToListener(long wanted) {
        released |= wanted & signalfdMask;
        updateListener();
    }

    private void setWatched(long signals, CallChannel channel) throws IOException {
        if (signals != signalfdMask) {
            signalfdMask = signals;
            released &= signalfdMask;
            updateListener();
            announce(channel);
        }
    }

    private void updateListener() {
        deputy.mirrors()
                .controlBlocks()
                .listenFor(
                        deputy.listenerSlot(),
                        deputy.listenerTid(),
                        SignalDescriptors.listenerMask(signalfdMask & ~released));
    }

    @Override
    public void close() {
        listener.close();
    }

    private void sendReport(CallChannel channel, long waiting) throws IOException {
        channel.send(
                Frames.SIGNALFD_REPORT,
                0,
                new FrameWriter(FRAME_BYTES)
                        .putLong(signalfdMask)
                        .putLong(waiting)
                        .payload());
    }
}
