package org.fulcrum.runtime.home;

import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;

import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.SignalLog;
import org.fulcrum.runtime.linux.net.CallChannel;
import org.fulcrum.runtime.linux.sys.Epoll;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.wire.Frames;
import org.jspecify.annotations.Nullable;

/**
 * Relays signals from the deputy's listener to the body. At most {@value #WINDOW} relayed signals may be unconfirmed by
 * the host. Further signals stay in the deputy's queue, where the kernel handles them as usual. Standard signals are
 * merged, and a process that sends too many real-time signals gets EAGAIN (signal(7)).
 *
 * <p>A signal stays in the deputy's log until the host has queued it. If this runtime dies, the next runtime sends the
 * signal again. The host recognizes by the number whether it already has the signal. Not thread-safe: used only by the
 * deputy's loop.
 */
final class SignalRelay {
    /** Maximum number of signals that were sent to the host but not confirmed yet. */
    static final int WINDOW = 8;

    private final int listener;
    private final Epoll epoll;
    private final SignalLog log;
    private final NativeMemory record = new NativeMemory(ParasiteLayout.SIGNAL_RECORD_BYTES);
    private long lastSent;
    private long lastConfirmed;
    private boolean paused;
    private boolean listenerEnded;
    private boolean listening;

    /**
     * Creates the relay for one deputy.
     *
     * @param epoll the loop's epoll, which reports when the listener has sent a signal
     */
    SignalRelay(Deputy deputy, Epoll epoll) {
        listener = deputy.listenerSocket();
        this.epoll = epoll;
        log = deputy.mirrors().signalLog();
        updateListening();
    }

    /** Stops or resumes the relay. While the body is stopped for a move, no signals are relayed. */
    void setPaused(boolean pause) {
        paused = pause;
        updateListening();
    }

    /**
     * Notes that the deputy now uses another connection to the body. The body was stopped before this change, and had
     * received all signals sent until then. So these signals count as confirmed.
     */
    void streamSwitched() {
        confirm(lastSent);
    }

    /** Notes that the host has queued all signals up to a number. */
    void confirm(long number) {
        if (number > lastConfirmed && number <= lastSent) {
            lastConfirmed = number;
            log.confirm(number);
        }
        updateListening();
    }

    /** Returns the signals that an earlier runtime had sent without confirmation. They must be sent first. */
    List<SignalLog.LoggedSignal> unconfirmed() {
        return log.unconfirmed();
    }

    /** Returns whether the listener has taken another signal that can be relayed now. */
    boolean hasNext() {
        return listening && log.hasUnconfirmedAfter(lastSent);
    }

    /** Returns whether signals are relayed at the moment. */
    boolean isListening() {
        return listening;
    }

    private void updateListening() {
        boolean wanted = !paused && !listenerEnded && lastSent - lastConfirmed < WINDOW;
        if (wanted != listening) {
            listening = wanted;
            if (wanted) {
                epoll.add(listener);
            } else {
                epoll.remove(listener);
            }
        }
    }

    /**
     * Takes the next signal from the listener.
     *
     * @return the signal to relay; null if there is none
     */
    SignalLog.@Nullable LoggedSignal takeNext() {
        int bytes = ParasiteLayout.SIGNAL_RECORD_BYTES;
        long got = Kernel.call(Nr.RECVFROM, listener, record.address(), bytes, MSG_DONTWAIT, 0, 0);
        if (got == bytes) {
            return SignalLog.LoggedSignal.of(record.get(0, bytes));
        }
        if (got != -Errno.EAGAIN) {
            listenerEnded = true;
            updateListening();
        }
        return null;
    }

    /** Sends a signal to the host, unless it was sent before. */
    void send(CallChannel channel, SignalLog.LoggedSignal taken) throws IOException {
        if (taken.number() > lastSent) {
            lastConfirmed = lastSent == 0 ? taken.number() - 1 : lastConfirmed;
            lastSent = taken.number();
            channel.send(Frames.SIGNAL, taken.number(), taken.info());
        }
        updateListening();
    }
}
