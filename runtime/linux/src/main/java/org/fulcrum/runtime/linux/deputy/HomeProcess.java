package org.fulcrum.runtime.linux.deputy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.abi.VdsoImage;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.memory.Adoption;
import org.fulcrum.runtime.linux.memory.MemoryDescriptors;
import org.fulcrum.runtime.linux.memory.PageRound;
import org.fulcrum.runtime.linux.memory.PageTransferRunner;
import org.fulcrum.runtime.linux.net.RuntimeSockets;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.linux.pages.ProtectionTracker;
import org.fulcrum.runtime.linux.proc.DescriptorTable;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.proc.SleepTimes;
import org.fulcrum.runtime.linux.state.Capture;
import org.fulcrum.runtime.linux.state.InterruptedWaits;
import org.fulcrum.runtime.linux.state.ResumeState;
import org.fulcrum.runtime.linux.state.SignalRequeue;
import org.fulcrum.runtime.linux.state.UsageReader;
import org.fulcrum.runtime.linux.state.UsageTable;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.linux.trace.BreakpointGuard;
import org.fulcrum.runtime.linux.trace.HomeVdso;
import org.fulcrum.runtime.linux.trace.Parasite;
import org.fulcrum.runtime.linux.trace.Ptrace;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.linux.trace.Tracer;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.Vma;
import org.jspecify.annotations.Nullable;

/**
 * A process on its home node during one move. The process is either frozen and captured before it leaves, or rebuilt
 * after its return. Closing this object detaches the tracer from the process. Any thread may call the methods.
 */
public final class HomeProcess implements AutoCloseable {
    private final Tracer tracer;
    private final TracedProcess process;

    private final SleepTimes sleeps;
    private final HomecomingRoom room;

    /** The process's descriptor table, read while the process is captured and sent; null before that. */
    private volatile @Nullable CompletableFuture<DescriptorTable> descriptors;

    /** The state with which the threads resume if the move is cancelled. */
    private @Nullable ResumeState resumeState;

    private @Nullable Hold hold;
    private DeputyParking.@Nullable Resources resources;
    private @Nullable HomeRebuild rebuild;
    private boolean detached;

    /** The state of the threads at the freeze, which the crash record contains. */
    private record Hold(Capture capture, List<ThreadImage> threads, ResumeState state, ProcessImage undo) {}

    private HomeProcess(Tracer tracer, TracedProcess process, SleepTimes sleeps) {
        this.tracer = tracer;
        this.process = process;
        this.sleeps = sleeps;
        room = new HomecomingRoom(process);
    }

    /**
     * Returns the vdso that this node's kernel maps into every process. A host needs these bytes to give the program
     * the same vdso.
     */
    public static byte[] vdso() {
        return HomeVdso.localImage().bytes();
    }

    /**
     * Stops a process, records the state of its threads, and holds them in a waiting loop. If this runtime dies
     * afterwards, the next runtime resumes the program.
     */
    public static HomeProcess freeze(int pid, CrashRecord record) {
        HomeProcess home = freeze(pid);
        try {
            home.tracer.run(() -> home.hold(record));
            return home;
        } catch (RuntimeException | Error e) {
            home.detach(record);
            throw e;
        }
    }

    /** Attaches a tracer to a process. When this method returns, all threads of the process are stopped. */
    static HomeProcess freeze(int pid) {
        SleepTimes sleeps = SleepTimes.of(pid);
        Tracer tracer = Tracer.atHome(pid);
        try {
            TracedProcess process = new TracedProcess(tracer.ptrace(), pid, PidNamespace.innerId(pid));
            tracer.run(() -> process.seizeAll(Ptrace.OPTIONS_HOME));
            return new HomeProcess(tracer, process, sleeps);
        } catch (RuntimeException | Error e) {
            tracer.close();
            throw e;
        }
    }

    /** Attaches a tracer to a deputy whose body is stopped on its host. */
    public static HomeProcess unpark(Deputy deputy, ProcessImage image) {
        Tracer tracer = Tracer.atHome(deputy.mirrors().pid());
        try {
            TracedProcess process = tracer.call(() -> DeputyParking.unpark(tracer.ptrace(), deputy, image));
            return new HomeProcess(tracer, process, SleepTimes.NONE);
        } catch (RuntimeException | Error e) {
            tracer.close();
            throw e;
        }
    }

    /**
     * Turns a process back into a working deputy after the runtime that managed it has died.
     *
     * @param image the process's image, as recorded by the earlier runtime
     * @param stage state of the process at the time when that runtime died
     */
    public static Deputy recover(int pid, ProcessImage image, DeputyRecovery.Stage stage) {
        HomeProcess home = freeze(pid);
        try {
            return home.tracer.call(() -> new DeputyRecovery(home.process, image).recover(stage));
        } finally {
            home.tracer.close();
        }
    }

    /**
     * Records what the next runtime must restore in the process if this runtime crashes. Called on the tracer thread.
     */
    public interface CrashRecord {
        /**
         * Records the state that must be restored after a crash from now on: threads, and signals that are in no queue.
         */
        void saveUndo(ProcessImage undo);

        /** Records that nothing must be restored any more. The tracer detaches from the process directly afterwards. */
        void clearUndo();
    }

    /**
     * Captures the state of the process.
     *
     * @param record called before anything in the process is changed
     */
    public ProcessImage capture(CrashRecord record) {
        return tracer.call(() -> {
            Hold held = hold == null ? hold(record) : hold;
            Capture capture = held.capture();
            List<ThreadImage> threads = held.threads();
            ResumeState state = held.state();
            ProcessImage undo = held.undo();
            long base = undo.scratchBase();
            int slots = undo.scratchSlots();
            List<ThreadImage> continued;
            try {
                CompletableFuture<DescriptorTable> unusedReading = readDescriptors();
                process.injectInVdso(); // calls must continue also if the process gets no scratch region
                continued = capture.withContinuedCalls(threads);
                if (capture.hasInterruptedCall()) {
                    continued.stream().filter(t -> !threads.contains(t)).forEach(state::replaceRegisters);
                    undo = capture.undoImage(continued, base, slots);
                    record.saveUndo(undo);
                }
                process.createScratch(base, slots);
            } catch (RuntimeException | Error refused) {
                process.stash().clear(); // the crash record contains these signals
                putBackWithoutScratch(undo, state);
                release(record);
                throw refused;
            }
            try {
                BreakpointGuard guard = new BreakpointGuard(process);
                guard.install();
                ProcessImage image = capture.complete(continued, slots, Capture.ProcessSignals.STAY_AT_HOME);
                guard.writeOwnAction(image.signalActions());
                return image.withOpenMemory(MemoryDescriptors.of(process.pid(), image.mappings()));
            } catch (RuntimeException | Error e) {
                restoreAfterFailure(undo, record, e);
                throw e;
            }
        });
    }

    private Hold hold(CrashRecord record) {
        process.runOutOfVdso(Ptrace.OPTIONS_HOME);
        List<Vma> mappings = process.mappings();
        Capture capture = Capture.atHome(process, sleeps);
        List<ThreadImage> threads =
                capture.readThreads().stream().map(this::withoutSignalfdSignals).toList();
        int slots = Outlines.slotsFor(threads.size());
        long base = Parasite.findBase(mappings, ParasiteLayout.regionBytes(slots));
        ResumeState state = ResumeState.ofCurrentRegisters(process, threads);
        ProcessImage undo = capture.undoImage(capture.withStoppedTransfers(threads), base, slots);
        record.saveUndo(undo);
        Hold held = new Hold(capture, threads, state, undo);
        resumeState = state;
        hold = held;
        process.enterWaitingLoop(); // until here, the death of this runtime cuts transfers short, as SIGSTOP does
        return held;
    }

    /** Returns the registers with which the first thread has stopped, if the process is held in its waiting loop. */
    public Optional<Registers> mainThread() {
        return tracer.call(() -> Optional.ofNullable(hold).stream()
                .flatMap(held -> held.threads().stream())
                .filter(thread -> thread.tid() == process.leader())
                .map(thread -> thread.registers().copy())
                .findFirst());
    }

    /**
     * Returns the resources that the process has used at home. Its threads must be stopped, and it must have the
     * scratch region, the runtime's memory in the process.
     */
    public ProcessUsage usage() {
        return tracer.call(
                () -> hold == null ? UsageReader.of(process) : hold.capture().usage());
    }

    /**
     * Returns the usage on other nodes that the program's own clocks include. Empty if it has not come home with such
     * usage since its last execve(2).
     */
    public Optional<ProcessUsage> usedAway(ProcessImage image) {
        return tracer.call(() -> UsageTable.find(process, image.mappings()).flatMap(UsageTable::added));
    }

    private void restoreAfterFailure(ProcessImage undo, CrashRecord record, Throwable failure) {
        try {
            process.stash().clear(); // the crash record contains these signals
            putBack(undo, record);
            release(record);
        } catch (RuntimeException | Error e) {
            failure.addSuppressed(e);
            tracer.close(); // only a takeover from the crash record can help now
        }
    }

    /**
     * Returns the descriptor table of the frozen process. The table is read once per move; this method waits until it
     * is complete.
     */
    public DescriptorTable descriptors() {
        return readDescriptors().join();
    }

    private CompletableFuture<DescriptorTable> readDescriptors() {
        CompletableFuture<DescriptorTable> reading = descriptors;
        if (reading == null) {
            reading = DescriptorTable.readInBackground(process.pid());
            descriptors = reading;
        }
        return reading;
    }

    /** Removes the pending signals that a signalfd reads. They stay at home, because the signalfd is there. */
    private ThreadImage withoutSignalfdSignals(ThreadImage t) {
        if (t.pending().isEmpty()) {
            return t;
        }
        long signals = descriptors().signalfdMask();
        return t.withPending(t.pending().stream()
                .filter(info -> (Signals.bit(SignalInfo.signal(info)) & signals) == 0)
                .toList());
    }

    /**
     * Restores and resumes a process that was frozen when an earlier runtime died. Transfers continue, no matter which
     * of the two runtimes has interrupted them.
     *
     * @param undo the state that the earlier runtime recorded
     */
    public static void restore(int pid, ProcessImage undo, CrashRecord record) {
        HomeProcess home = freeze(pid);
        try (home) {
            home.tracer.run(() -> home.putBack(undo, record));
            home.detach(record);
        }
    }

    /** Gives the process its state from before the capture. Its threads stay stopped. */
    private void putBack(ProcessImage undo, CrashRecord record) {
        endListener(undo);
        ResumeState state = ResumeState.afterCrash(process, undo);
        process.enterWaitingLoop();
        if (KernelFeatures.has(KernelFeature.WRITE_PROTECTION)) {
            process.injectInVdso();
            ProtectionTracker.leftIn(process.pid()).forEach(process.descriptors()::close);
        }
        if (process.mappings().stream().noneMatch(v -> v.start() == undo.scratchBase())) {
            putBackWithoutScratch(undo, state);
            return;
        }
        process.completeScratch(undo.scratchBase(), undo.scratchSlots());
        RuntimeSockets.of(process.pid()).forEach(process.descriptors()::close);
        SignalRequeue signals = new SignalRequeue(process);
        ProcessImage remainingUndo = undo;
        if (signals.finish()) {
            remainingUndo = undo.threadsOnly();
            record.saveUndo(remainingUndo);
        }
        putBack(signals, remainingUndo, record);
        new BreakpointGuard(process).remove();
        restoreThreads(state);
    }

    /** Ends the thread that {@link #reserveDeputy} has created, if there is one. */
    private void endListener(ProcessImage undo) {
        Set<Integer> programThreads = undo.tids();
        for (int tid : process.threads()) {
            if (!programThreads.contains(tid)
                    && process.isInWaitingLoop(tid, process.vdso(), undo.scratchBase(), undo.scratchSlots())) {
                process.injectInVdso();
                process.endThread(tid);
            }
        }
    }

    private static void putBack(SignalRequeue signals, ProcessImage image, CrashRecord record) {
        if (signals.putBack(image)) {
            // The signals are back in their queues. So far, only the process itself has recorded this, in memory that
            // will be unmapped soon.
            record.saveUndo(image.threadsOnly());
        }
    }

    /**
     * Restores the process without a scratch region, which is memory that the runtime maps into the process. A program
     * close to one of its resource limits may get no such region, but must continue.
     */
    private void putBackWithoutScratch(ProcessImage undo, ResumeState state) {
        new SignalRequeue(process).putBackWithoutScratch(undo);
        restoreThreads(state);
    }

    /** Runs work with the stopped process on its tracer thread. */
    public <T> T call(Function<TracedProcess, T> work) {
        return tracer.call(() -> work.apply(process));
    }

    /** Sends a round of pages of the process to the host. */
    public void send(StreamSocket socket, PageRound round, LongConsumer progress) throws IOException {
        PageTransferRunner.send(tracer, process, socket, round, progress);
    }

    /** Creates the sockets and the thread that the deputy needs. If this fails, the program can still resume. */
    public void reserveDeputy() {
        tracer.run(() -> resources = DeputyParking.reserve(process));
    }

    /**
     * Turns the captured process into a deputy and detaches the tracer.
     *
     * @param unfreed receives the mappings that the caller must give to {@link DeputyMemory#freeLater}
     */
    public Deputy park(ProcessImage image, Consumer<Vma> unfreed) {
        boolean isLarge = DeputyMemory.isLarge(process.pid());
        Map<Boolean, List<Vma>> byDelay =
                image.mappings().stream().collect(Collectors.partitioningBy(v -> isLarge && DeputyMemory.canWait(v)));
        byDelay.getOrDefault(true, List.of()).forEach(unfreed);
        return becomeDeputy(image, byDelay.getOrDefault(false, List.of()));
    }

    /** Like {@link #park}, after a failed homecoming. The process has other mappings than the image. */
    public Deputy parkAgain(ProcessImage image) {
        return becomeDeputy(image, tracer.call(process::mappingsWithFlags));
    }

    private Deputy becomeDeputy(ProcessImage image, List<Vma> mappings) {
        Map<Integer, Long> signalMasks = descriptors().signalMasks();
        Deputy deputy = tracer.call(() -> DeputyParking.park(
                process, resources == null ? DeputyParking.reserve(process) : resources, image, mappings, signalMasks));
        room.restoreLimits();
        tracer.close();
        return deputy;
    }

    /** Resumes the program after a cancelled move. The program does not notice the interruption. */
    public void thaw(ProcessImage image, CrashRecord record) {
        tracer.run(() -> {
            if (resources != null) {
                resources.release(process);
            }
            if (resumeState != null) {
                resumeState.shortenWaits(process, new InterruptedWaits(process).withTimeoutsAfterMove(image));
            }
            putBack(new SignalRequeue(process), image.threadsOnly(), record); // the record contains the caught signals
            detach(image, record);
        });
        tracer.close();
    }

    /** Resumes the program after a move that was cancelled before the capture, or whose capture failed. */
    public void detach(CrashRecord record) {
        try {
            resumeUncaptured(record);
        } finally {
            tracer.close();
        }
    }

    private void resumeUncaptured(CrashRecord record) {
        try {
            if (!detached && (hold != null || tracer.call(this::isChanged))) {
                thaw(capture(record), record);
                return;
            }
        } catch (KernelException refused) {
            // The capture has failed. Only the signals that were caught before the capture can still be given back,
            // unless the capture has done that already.
        }
        tracer.run(() -> {
            if (!detached && process.stash().isEmpty()) {
                ResumeState.repeatInterruptedCalls(process);
                release(record);
            } else if (!detached) {
                giveBackSignals(record);
            }
        });
    }

    /** Returns whether stopping the process has changed it: a transfer was interrupted, or a signal is in no queue. */
    private boolean isChanged() {
        Capture capture = Capture.atHome(process, sleeps);
        capture.readThreads();
        return capture.hasInterruptedCall() || !process.stash().isEmpty();
    }

    private void giveBackSignals(CrashRecord record) {
        Capture capture = Capture.atHome(process, sleeps);
        List<ThreadImage> threads = capture.readThreads();
        ResumeState state = ResumeState.ofCurrentRegisters(process, threads);
        ProcessImage undo = capture.undoImage(threads, Parasite.findBase(process.mappings(), 1), 0);
        record.saveUndo(undo);
        process.enterWaitingLoop();
        process.stash().clear(); // the crash record contains these signals
        putBackWithoutScratch(undo, state);
        release(record);
    }

    private void detach(ProcessImage image, CrashRecord record) {
        new BreakpointGuard(process).remove(image.signalActions());
        restoreThreads(resumeState == null ? ResumeState.of(image) : resumeState);
        release(record);
    }

    private void restoreThreads(ResumeState state) {
        process.enterWaitingLoop(); // moves all threads out of the scratch region
        if (process.injection().scratch() != 0) {
            process.removeScratch();
        }
        state.apply(process);
        process.forgetStopRegisters();
    }

    private void release(CrashRecord record) {
        record.clearUndo();
        process.threads().forEach(t -> process.ptrace().detach(process.hostTid(t)));
        detached = true;
    }

    /**
     * Creates the memory mappings of the body in the returning process. {@code vdso} is the one that the body expects.
     */
    public void layOut(ProcessImage image, PageRuns runs, Adoption adoption, VdsoImage vdso) {
        tracer.run(() -> {
            process.call(process.leader(), Nr.MUNLOCKALL); // the program may have unlocked memory while it was away
            room.make(image);
            rebuild = new HomeRebuild(process, image, runs, adoption, vdso);
        });
    }

    private HomeRebuild rebuild() {
        return Objects.requireNonNull(rebuild, "the memory is not laid out yet");
    }

    /** Receives the body's pages into the mappings that {@link #layOut} has created. */
    public void receive(StreamSocket socket, PageRound.Headers headers, LongConsumer progress) throws IOException {
        PageTransferRunner.receive(tracer, process, socket, headers, rebuild().layout(), progress);
    }

    /** Gives the mappings their final protections and files. All pages must have arrived. */
    public void finishMemory() {
        tracer.run(() -> rebuild().finishMemory());
    }

    /**
     * Resumes the program at home, untraced. Must follow {@link #finishMemory}.
     *
     * @param usedAway usage of the program that this node's kernel has not counted
     */
    public void resume(ProcessImage captured, ProcessUsage usedAway, CrashRecord record) {
        tracer.run(() -> {
            ProcessImage image = rebuild().restoreState(captured, usedAway);
            SignalRequeue signals = new SignalRequeue(process);
            signals.clearTable();
            // This is the commit: from now on, the program is the process at home and no longer the body on the host.
            record.saveUndo(signals.withCaught(image).threadsAndSignals());
            putBack(signals, image, record);
            room.restoreLimits();
            detach(image, record);
        });
        tracer.close();
    }

    @Override
    public void close() {
        room.restoreLimits();
        tracer.close();
    }
}
