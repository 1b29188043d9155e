package org.fulcrum.runtime.guest.running;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.SyscallRule;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.ProgramMemory;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/** Handles calls that send a signal to the program itself, and calls that depend on the body's pending signals. */
final class SignalCalls implements CallHandler {
    private final BodyContext context;
    private final SignalDelivery signals;
    private final InterruptedCalls interruptedCalls;

    SignalCalls(BodyContext context, SignalDelivery signals, InterruptedCalls interruptedCalls) {
        this.context = context;
        this.signals = signals;
        this.interruptedCalls = interruptedCalls;
    }

    @Override
    public boolean onCall(BodyCall call) {
        if (signalsOwnThread(call) && !signals.staysHome(call.nr(), call.arguments())) {
            signals.sendByCourier(call.notification(), call.hostTid(), call.nr(), call.arguments());
            return true;
        }
        if ((call.nr() == Nr.SIGNALFD || call.nr() == Nr.SIGNALFD4) && isAnyPending(call.arguments()[1])) {
            context.returnForCall(call); // only at home can the signalfd read such a signal
            return true;
        }
        return false;
    }

    private boolean signalsOwnThread(BodyCall call) {
        return call.rule().kind() == SyscallRule.Kind.OWN
                && call.targetTid() != 0
                && context.threads().hostTidOf(call.targetTid()) != 0;
    }

    /** Returns whether a signal of the set at an address is pending on this node. */
    private boolean isAnyPending(long setAddress) {
        int pid = context.body().localPid();
        NativeMemory set = new NativeMemory(Long.BYTES);
        return new ProgramMemory(pid).read(setAddress, set.address(), Long.BYTES) == 0
                && ProcFs.threads(pid).stream().anyMatch(tid -> (ProcFs.pendingSignalMask(tid) & set.getLong(0)) != 0);
    }

    @Override
    public boolean onResult(PendingCall call, CallResult result) {
        boolean interrupted =
                result.value() == 0 && interruptedCalls.noticesSignals(call) && signals.interruptAtTimeout(call);
        if (interrupted) {
            interruptedCalls.answer(call, 0);
        }
        return interrupted;
    }
}
