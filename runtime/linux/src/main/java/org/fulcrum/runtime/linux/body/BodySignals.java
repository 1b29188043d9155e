package org.fulcrum.runtime.linux.body;

import java.util.List;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.state.SignalRequeue;
import org.fulcrum.runtime.linux.state.TimerOverruns;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ProcessImage;

/**
 * Queues signals in a {@link Body}, each with its original siginfo. Only the body itself may do this, so its courier
 * makes the calls. Confined to the tracer thread, except {@link #overruns}.
 */
public final class BodySignals {
    private final TracedProcess process;
    private final TimerOverruns overruns;
    private boolean hasQueuedStop;

    BodySignals(TracedProcess process) {
        this.process = process;
        overruns = new TimerOverruns(process);
    }

    /** Queues the pending signals of an image, and the signals that were caught when the body was stopped. */
    void putBack(ProcessImage image) {
        hasQueuedStop |= process.stash().stream().anyMatch(BodySignals::isStop)
                || image.allPending().map(SignalInfo::signal).anyMatch(Signals::stopsByDefault);
        queueCaughtTimerSignals();
        SignalRequeue requeue = new SignalRequeue(process);
        requeue.clearTable();
        requeue.putBack(image);
        overruns.recordPending(image);
    }

    /**
     * Queues the timer signals again that were caught when the body was stopped. A newer signal of the same timer may
     * be pending by now. Both must be merged, because the kernel would drop one of them with its overruns.
     */
    private void queueCaughtTimerSignals() {
        for (TracedProcess.PendingSignal caught : List.copyOf(process.stash())) {
            if (caught.tid() == 0 && SignalInfo.timerId(caught.info()) >= 0) {
                process.stash().remove(caught);
                queue(caught.info());
            }
        }
    }

    /**
     * Drops the caught stop signals, because SIGCONT has arrived. Returns whether an earlier stop signal may still take
     * effect. SIGCONT must then follow it, even if the program ignores SIGCONT.
     */
    public boolean cancelStop() {
        boolean mayStop = hasQueuedStop;
        hasQueuedStop = false;
        return process.stash().removeIf(BodySignals::isStop) || mayStop;
    }

    private static boolean isStop(TracedProcess.PendingSignal caught) {
        return Signals.stopsByDefault(SignalInfo.signal(caught.info()));
    }

    /** Queues a signal for the whole process. */
    public void queue(byte[] siginfo) {
        hasQueuedStop |= Signals.stopsByDefault(SignalInfo.signal(siginfo));
        byte[] info = overruns.mergeWithPending(siginfo);
        long at = writeSignalInfo(info);
        process.callOrThrow(
                process.courier(),
                "queueing a signal",
                Nr.RT_SIGQUEUEINFO,
                process.leader(),
                SignalInfo.signal(info),
                at);
    }

    /**
     * Queues a signal again for one thread. The signal was held back when the thread was about to receive it.
     *
     * @param hostTid tid of the thread on this node
     */
    public void queue(int hostTid, byte[] info) {
        int homeTid = process.homeTid(hostTid);
        long at = writeSignalInfo(info);
        if (homeTid != 0) {
            long result = process.call(
                    process.courier(), Nr.RT_TGSIGQUEUEINFO, process.leader(), homeTid, SignalInfo.signal(info), at);
            if (result != -Errno.ESRCH) {
                Kernel.check(result, "queueing a signal for thread " + homeTid);
            }
        }
    }

    private long writeSignalInfo(byte[] info) {
        Injection.Payload payload = process.injection().new Payload();
        long at = payload.add(SignalInfo.hideCode(info));
        payload.write();
        return at;
    }

    /**
     * Returns the overrun counts of the program's timers: how often each timer expired at home while its last signal
     * was still pending here.
     */
    public TimerOverruns overruns() {
        return overruns;
    }
}
