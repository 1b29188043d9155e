package org.fulcrum.runtime.linux.deputy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.net.RuntimeSockets;
import org.fulcrum.runtime.linux.proc.SignalDescriptors;
import org.fulcrum.runtime.linux.trace.DeputyGuard;
import org.fulcrum.runtime.linux.trace.Parasite;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ProcessImage;

/**
 * Takes over a deputy whose runtime has died. The deputy's threads still execute the parasite, the runtime's code in
 * the process. Their registers and control blocks show what each thread was doing. Confined to the tracer thread.
 */
public final class DeputyRecovery {
    private static final long RUN_NANOS = 1_000_000;
    private static final int MAX_RUNS = 5_000;

    private final TracedProcess process;
    private final ProcessImage image;
    private final Mirrors mirrors;

    /** Prepares the recovery of a process whose threads are all held by the tracer. */
    DeputyRecovery(TracedProcess process, ProcessImage image) {
        this.process = process;
        this.image = image;
        process.adoptScratch(image.scratchBase(), image.scratchSlots());
        mirrors = new Mirrors(process.pid(), image.scratchBase(), image.scratchSlots());
    }

    /** State of a deputy at the time when its runtime died. */
    public enum Stage {
        /**
         * The process was being turned into a deputy. Each thread is in the state after the capture, or is a mirror
         * already.
         */
        PARKING,
        /** The process was a deputy. Calls may be in progress. */
        PARKED,
        /**
         * The deputy was being turned back into the program. Its threads may be anywhere, but no call is in progress.
         */
        RETURNING,
        /** Like {@link #RETURNING}, but the move of a job decides whether this deputy serves the body. */
        HELD
    }

    /** Turns the process into a working deputy again. */
    Deputy recover(Stage stage) {
        DeputyGuard.requireScratch(process.pid(), image.scratchBase());
        process.threads().forEach(process::blockSignals);
        if (stage != Stage.PARKED) {
            endListener(image);
            replaceParasite();
            mirrors.signalLog().countLastSignal();
            RuntimeSockets.of(process.pid()).forEach(process.descriptors()::close);
            return DeputyParking.park(
                    process,
                    DeputyParking.reserve(process),
                    stage == Stage.PARKING ? image : image.threadsOnly(),
                    process.mappingsWithFlags(),
                    SignalDescriptors.of(process.pid()));
        }
        Map<Integer, Integer> slots = new TreeMap<>();
        for (int tid : process.threads()) {
            slots.put(tid, runIntoCall(tid));
        }
        slots.forEach((tid, slot) -> endIfListener(tid, slot));
        mirrors.signalLog().countLastSignal();
        replaceParasite();
        List<Integer> tids = process.threads();
        process.forgetStopRegisters();
        // An interrupted homecoming may have filled the memory.
        DeputyParking.freeMemory(process, process.mappingsWithFlags());
        List<Integer> oldSockets = new ArrayList<>();
        tids.forEach(tid -> oldSockets.add(
                mirrors.controlBlocks().read(slots.getOrDefault(tid, 0)).socket()));
        oldSockets.forEach(process.descriptors()::close);
        DeputyParking.Resources resources = DeputyParking.reserve(process);
        for (int i = 0; i < tids.size(); i++) {
            int slot = slots.getOrDefault(tids.get(i), 0);
            mirrors.markUsed(slot);
            mirrors.controlBlocks().writeSocket(slot, resources.pairs().get(i).processFd());
            DeputyParking.makeMirror(
                    process, mirrors, tids.get(i), slot, resources.pairs().get(i));
        }
        return DeputyParking.startDeputy(process, mirrors, resources, SignalDescriptors.of(process.pid()));
    }

    /** The deputy may have the parasite of an earlier release. Each thread then starts again at an entry point. */
    private void replaceParasite() {
        Parasite.install(process.pid(), image.scratchBase());
    }

    /**
     * Lets a thread run until it is inside a system call, so that it does not stop in the middle of a step of the
     * runtime's code. Records the thread's last call and returns its slot.
     */
    private int runIntoCall(int tid) {
        int hostTid = process.hostTid(tid);
        for (int turn = 0; turn < MAX_RUNS; turn++) {
            Registers r = process.ptrace().registers(hostTid);
            int slot = slotOf(r);
            if (r.origRax() >= 0) {
                recordLastCall(tid, slot, r);
                return slot;
            }
            process.ptrace().resume(hostTid, 0);
            LockSupport.parkNanos(RUN_NANOS);
            process.ptrace().interrupt(hostTid);
            process.ptrace().await(hostTid);
        }
        throw new IllegalStateException(
                "thread " + tid + " of deputy " + process.pid() + " did not reach a system call in time");
    }

    private int slotOf(Registers r) {
        long slot = (r.rsp() - image.scratchBase() - ParasiteLayout.HEAD_BYTES) / ParasiteLayout.SLOT_BYTES;
        if (slot < 0 || slot >= image.scratchSlots()) {
            throw new IllegalStateException(
                    "a thread of deputy " + process.pid() + " has its stack outside the scratch region");
        }
        return (int) slot;
    }

    private void recordLastCall(int tid, int slot, Registers r) {
        ControlBlocks.Control control = mirrors.controlBlocks().read(slot);
        boolean inCall = control.startedSequence() != control.doneSequence();
        boolean interrupted = Errno.isRestart(r.rax()) || r.rax() == -Errno.EINTR;
        if (!inCall) {
            mirrors.recordLastCall(tid, new Mirrors.LastCall(control.doneSequence(), control.result()));
        } else if (!interrupted) {
            mirrors.recordLastCall(tid, new Mirrors.LastCall(control.startedSequence(), r.rax()));
        } // else the interrupted call had no effect, and is executed when the host sends it again
    }

    private void endIfListener(int tid, int slot) {
        ControlBlocks.Control control = mirrors.controlBlocks().read(slot);
        if (control.signals() != 0) {
            process.descriptors().close(control.socket());
            process.endThread(tid);
        }
    }

    /** Ends each thread that is not in the image. Such a thread is the signal listener. */
    private void endListener(ProcessImage recorded) {
        process.threads().stream().filter(t -> !recorded.tids().contains(t)).forEach(process::endThread);
    }
}
