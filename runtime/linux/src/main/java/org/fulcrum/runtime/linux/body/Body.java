package org.fulcrum.runtime.linux.body;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.abi.SeccompFilter;
import org.fulcrum.runtime.abi.SyscallTable;
import org.fulcrum.runtime.abi.VdsoImage;
import org.fulcrum.runtime.linux.files.BodyFiles;
import org.fulcrum.runtime.linux.memory.Adoption;
import org.fulcrum.runtime.linux.memory.EarlyMappings;
import org.fulcrum.runtime.linux.memory.FileViews;
import org.fulcrum.runtime.linux.memory.HugePages;
import org.fulcrum.runtime.linux.memory.MemoryLayout;
import org.fulcrum.runtime.linux.memory.MemoryViews;
import org.fulcrum.runtime.linux.memory.PageRound;
import org.fulcrum.runtime.linux.memory.PageTransferRunner;
import org.fulcrum.runtime.linux.memory.StagedMemory;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.linux.proc.ProcessMemoryFile;
import org.fulcrum.runtime.linux.proc.ProcessorMasks;
import org.fulcrum.runtime.linux.proc.Scheduling;
import org.fulcrum.runtime.linux.proc.SleepTimes;
import org.fulcrum.runtime.linux.state.AwaitedAmount;
import org.fulcrum.runtime.linux.state.Capture;
import org.fulcrum.runtime.linux.state.InterruptedWaits;
import org.fulcrum.runtime.linux.state.ProcessRestore;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.linux.state.ThreadRebuild;
import org.fulcrum.runtime.linux.state.ThreadTimers;
import org.fulcrum.runtime.linux.state.UsageHooks;
import org.fulcrum.runtime.linux.state.UsageReader;
import org.fulcrum.runtime.linux.state.UsageTable;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.linux.trace.HomeVdso;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.Ptrace;
import org.fulcrum.runtime.linux.trace.SignalFrames;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.linux.trace.Tracer;
import org.fulcrum.runtime.linux.trace.Vdso;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.runtime.platform.OpenMemory;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessOutline;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.ResourceUsage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.ThreadTimer;
import org.fulcrum.runtime.platform.Vma;
import org.jspecify.annotations.Nullable;

/**
 * The body of a guest on this node. The runtime builds the body in an empty process, the {@link Vessel}, and lets it
 * run. For the next move, the runtime captures the body's state. Any thread may call a method, unless the method's
 * comment requires the tracer thread.
 *
 * <p>One extra thread of the body, the courier, never runs program code. The courier is always stopped and blocks all
 * signals. The runtime makes it execute system calls that must come from the body itself, such as queueing a signal
 * with its original siginfo.
 */
public final class Body implements AutoCloseable {
    private static final int SECCOMP_SET_MODE_FILTER = 1;
    private static final int FILTER_TSYNC = 1;
    private static final int FILTER_NEW_LISTENER = 1 << 3;
    private static final int FILTER_TSYNC_ESRCH = 1 << 4;
    private static final int FILTER_WAIT_KILLABLE_RECV = 1 << 5;

    private static final int COURIER_BELOW_PID_MAX = 7;

    private final Vessel vessel;
    private final Tracer tracer;
    private final TracedProcess process;
    private final int pid;
    private final VdsoImage homeVdso;
    private final BodySignals signals;
    private final EarlyBody early;
    private final ProcessorMasks processorMasks;
    private long completedAtNanos;
    private ProcessUsage missingUsage = ProcessUsage.NONE;
    private @Nullable MemoryLayout layout;
    private @Nullable HomeVdso vdso;
    private @Nullable ArrivalSettings arrival;
    private @Nullable Capture lastCapture;
    private @Nullable UsageHooks usageHooks;

    /** The state from before a capture, as far as the capture has changed it. Confined to the tracer thread. */
    private @Nullable ProcessImage undo;

    private Body(Vessel vessel, int pid, VdsoImage homeVdso, byte[] homeProcessors, BodyFiles files) {
        processorMasks = new ProcessorMasks(Scheduling.processorsOf(vessel.body()), homeProcessors);
        this.homeVdso = homeVdso;
        this.vessel = vessel;
        this.pid = pid;
        tracer = Tracer.ofBody(pid, vessel.body());
        process = new TracedProcess(tracer.ptrace(), vessel.body(), pid);
        signals = new BodySignals(process);
        early = new EarlyBody(process, files);
    }

    /**
     * Creates an empty body.
     *
     * @param homeVdso the vdso that the home node's kernel maps into every process
     * @param homeProcessors mask of the home node's processors
     * @param files the files that the body may map
     */
    public static Body create(
            Path vesselProgram, Vessel.BodySpec order, VdsoImage homeVdso, byte[] homeProcessors, BodyFiles files)
            throws IOException {
        Vessel vessel = Vessel.start(vesselProgram, order);
        Body body = new Body(vessel, order.pid(), homeVdso, homeProcessors, files);
        try {
            body.tracer.run(body::seize);
            return body;
        } catch (RuntimeException | Error e) {
            body.close();
            throw e;
        }
    }

    private void seize() {
        Ptrace ptrace = tracer.ptrace();
        Kernel.check(ptrace.seize(vessel.init(), 0), "attaching to the vessel");
        process.seizeAll(Ptrace.OPTIONS_BODY);
        process.blockSignals(pid);
    }

    /** Returns the body's tracer. All operations on the body's traced threads must run on the tracer thread. */
    public Tracer tracer() {
        return tracer;
    }

    /** Returns the traced process. Only the tracer thread may use it. */
    public TracedProcess process() {
        return process;
    }

    /** Returns the body's pid in this node's PID namespace. */
    public int localPid() {
        return vessel.body();
    }

    /** Returns the pid of the first process in the body's PID namespace. A signal to that process wakes the tracer. */
    public int wakePid() {
        return vessel.init();
    }

    /** Makes the empty body receive pages while the program still runs elsewhere. */
    public StagedMemory stage() throws IOException {
        tracer.run(early::allowCalls);
        return new StagedMemory(
                localPid(),
                (nr, arguments) -> tracer.call(() -> process.call(pid, nr, arguments)),
                ProcessMemoryFile.ofBody(localPid()));
    }

    /** Builds the parts of the body that need no pause of the program. */
    public void anticipate(ProcessOutline outline) {
        tracer.run(() -> early.build(outline));
    }

    /** Creates the memory mappings of the image in the body. */
    public void layOut(ProcessImage image, PageRuns runs, List<Vma> missingFiles, Adoption adoption) {
        tracer.run(() -> {
            EarlyMappings files = early.adaptTo(image);
            if (!image.settings().hugePages()) { // must come before the body has memory: existing huge pages would stay
                HugePages.disable(process);
            }

            HomeVdso bodyVdso = new HomeVdso(process, homeVdso, image.mappings());
            vdso = bodyVdso;
            MemoryLayout memory = new MemoryLayout(process, image, runs, missingFiles, bodyVdso);
            memory.createMappings(Optional.of(files), new FileViews(process, List.of(), List.of()), adoption);
            layout = memory;
        });
    }

    /** Receives pages over a socket of this runtime. The body gets a copy of the socket for the transfer. */
    public void receive(StreamSocket socket) throws IOException {
        MemoryLayout memory = Objects.requireNonNull(layout, "the body has no memory mappings yet");
        PageTransferRunner.receive(tracer, process, socket, () -> PageRound.read(socket), memory, done -> {});
    }

    /** Sends a round of pages over a socket of this runtime. The body gets a copy of the socket for the transfer. */
    public void send(StreamSocket socket, PageRound round, LongConsumer progress) throws IOException {
        PageTransferRunner.send(tracer, process, socket, round, progress);
    }

    /**
     * Restores threads, signal handlers and timers, and installs the seccomp filter. Does not resume the body.
     *
     * @param carried usage of the program before the move
     * @param hasMailbox whether the program has a mailbox
     * @param rawLeadNanos {@code Clocks.rawLeadNanos} of the home node; empty if this node has the same lead
     * @return the listener that receives the body's system calls from the seccomp filter
     */
    public Notifications complete(
            ProcessImage captured, ProcessUsage carried, boolean hasMailbox, OptionalLong rawLeadNanos) {
        return tracer.call(() -> {
            if (layout != null) {
                ResourceLimits.allowLockedMemory(localPid());
                layout.finish();
                layout = null;
            }
            ProcessRestore restore = ProcessRestore.of(process, captured, vdso());
            UsageHooks hooks = restore.hooks();
            usageHooks = hooks;
            ProcessImage image =
                    restore.inNewProcess(processorMasks.takeFrom(captured), rawLeadNanos, this::createThreads);
            ThreadRebuild threads =
                    new ThreadRebuild(process, new InterruptedWaits(process).withTimeoutsAfterMove(image));
            completedAtNanos = System.nanoTime();
            threads.setName();
            arrival = new ArrivalSettings(process, image);
            Notifications notifications = installFilter(hasMailbox, hooks.afterLocalCall());
            missingUsage = carried.since(UsageReader.ofNewBody(process));
            if (UsageTable.fits(missingUsage)) {
                hooks.add(missingUsage);
            }
            signals.putBack(image);
            threads.restoreRegisters();
            return notifications;
        });
    }

    private void createThreads(ProcessImage image) {
        int courier = courierTid(image);
        ThreadRebuild.create(
                process,
                Stream.concat(image.tids().stream(), Stream.of(courier)).toList());
        process.setCourier(courier);
    }

    private HomeVdso vdso() {
        return Objects.requireNonNull(vdso, "the body has no memory mappings yet");
    }

    /**
     * Returns a tid for the courier, the runtime's own thread in the body. The tid is close to pid_max, so that no
     * thread of the program has it.
     */
    private static int courierTid(ProcessImage image) {
        int max = Integer.parseInt(
                KernelFiles.read(Path.of("/proc/sys/kernel/pid_max")).strip());
        int tid = max - COURIER_BELOW_PID_MAX;
        while (isTidUsed(image, tid)) {
            tid--;
        }
        return tid;
    }

    private static boolean isTidUsed(ProcessImage image, int tid) {
        return image.threads().stream().mapToInt(ThreadImage::tid).anyMatch(t -> t == tid);
    }

    private Notifications installFilter(boolean hasMailbox, long afterLocalCall) {
        boolean waitsKillably = KernelFeatures.has(KernelFeature.WAIT_KILLABLE);
        byte[] program = SeccompFilter.build(
                SyscallTable.builtIn(), pid, process.injection().scratch(), afterLocalCall, hasMailbox, !waitsKillably);
        Injection.Payload payload = process.injection().new Payload();
        ByteBuffer header = ByteBuffer.allocate(16).order(ByteOrder.LITTLE_ENDIAN);
        header.putShort(0, (short) (program.length / SeccompFilter.INSTRUCTION_BYTES));
        header.putLong(8, payload.add(program));
        long at = payload.add(header.array());
        payload.write();
        int flags = FILTER_TSYNC
                | FILTER_TSYNC_ESRCH
                | FILTER_NEW_LISTENER
                | (waitsKillably ? FILTER_WAIT_KILLABLE_RECV : 0);
        long fd = process.callOrThrow(
                pid, "installing the seccomp filter", Nr.SECCOMP, SECCOMP_SET_MODE_FILTER, flags, at);
        int pidfd = Descriptors.pidfd(vessel.body());
        try {
            int listener = Descriptors.copyFromProcess(pidfd, (int) fd);
            Kernel.check(listener, "copying the listener of the seccomp filter");
            return waitsKillably
                    ? new SeccompListener(listener)
                    : new TracedCalls(tracer, process, new SeccompListener(listener));
        } finally {
            Descriptors.close(pidfd);
            process.call(pid, Nr.CLOSE, fd);
        }
    }

    /**
     * Arms the timers that count processor time, and applies the niceness and the locking of new mappings. Must run on
     * the tracer thread.
     *
     * @param mayLock whether the body may lock as much memory as the program at home
     */
    public void applySettings(boolean mayLock) {
        arrival().apply(mayLock);
        SessionWeight.adapt(process);
    }

    /** Returns whether the body may lock as much memory as the program at home. Must run on the tracer thread. */
    public boolean hasLockLimitOfHome() {
        return arrival().mayLock();
    }

    /** Records that the program calls munlockall(2), so that the next node does not lock its new mappings. */
    public void endFutureLocks() {
        tracer.post(() -> arrival().dropDeferredLocks());
    }

    private ArrivalSettings arrival() {
        return Objects.requireNonNull(arrival, "the body is not complete yet");
    }

    /** Resumes all threads of the program. Must run on the tracer thread. */
    public void resumeAll() {
        process.forgetStopRegisters();
        for (int tid : process.threads()) {
            Kernel.check(tracer.ptrace().resume(process.hostTid(tid), 0), "resuming thread " + tid);
        }
    }

    /** Returns the vdso that the program expects. */
    public VdsoImage homeVdso() {
        return homeVdso;
    }

    /** Lets the raw clock of the stopped program continue on a node whose raw clock has another lead. Does not wait. */
    public void keepRawClock() {
        tracer.post(() -> Objects.requireNonNull(usageHooks, "the body is not complete yet")
                .setRawLead(Clocks.rawLeadNanos()));
    }

    /** Returns the affinities of the program's threads. */
    public ProcessorMasks processorMasks() {
        return processorMasks;
    }

    /** Returns the means to queue signals in the body. */
    public BodySignals signals() {
        return signals;
    }

    /**
     * Makes the courier, the runtime's own thread in the body, create a timer that signals a thread of the program.
     * Must run on the tracer thread.
     */
    public void createTimer(ThreadTimer timer) {
        new ThreadTimers(process).create(process.courier(), timer);
    }

    /**
     * Makes the courier, the runtime's own thread in the body, execute a system call for the program. Must run on the
     * tracer thread.
     *
     * @return the result of the call, or a negative errno
     */
    public long callByCourier(int nr, long[] arguments) {
        return process.call(process.courier(), nr, arguments);
    }

    /**
     * Returns the resources that the body has used on this node, including those used to build it. Must run on the
     * tracer thread.
     */
    public ResourceUsage usage() {
        return UsageReader.total(process, process.courier());
    }

    /** Returns what {@link #usage} counts, also for each thread. The body must have been captured. */
    public ProcessUsage usageOfThreads() {
        return tracer.call(() ->
                Objects.requireNonNull(lastCapture, "the body is not captured").usage());
    }

    /**
     * Returns the usage to add to the counts of this node's kernel. A value is negative if building the body used more
     * than the program had used before.
     */
    public ProcessUsage missingUsage() {
        return tracer.call(() -> missingUsage);
    }

    /**
     * Captures the state of the body. All its threads must be stopped.
     *
     * @param calls answers the calls that threads make on their way out of the vdso
     * @param sleeps how long each thread had been waiting when it was stopped
     * @param interrupted threads whose transfer the home node interrupted for this capture, by their tid on this node
     * @param timeouts socket timeouts that limit the threads' current calls, in nanoseconds, by tid on this node
     */
    public ProcessImage capture(
            Notifications calls, int slots, SleepTimes sleeps, Set<Integer> interrupted, Map<Integer, Long> timeouts) {
        return tracer.call(() -> {
            process.forgetStopRegisters();
            HomeVdso bodyVdso = vdso();
            Vdso.stepOut(process, bodyVdso, calls::takeStopInStep);
            process.forgetStopRegisters();
            Capture capture = new Capture(process, sleeps, new Capture.InterruptedCalls() {
                @Override
                public long awaitedAmount(int tid, Registers registers) {
                    return interrupted.contains(process.hostTid(tid)) ? AwaitedAmount.ALL : 0;
                }

                @Override
                public long timeoutNanos(int tid, Registers registers) {
                    return timeouts.getOrDefault(process.hostTid(tid), 0L);
                }
            });
            lastCapture = capture;
            List<ThreadImage> read = capture.readThreads();
            undo = capture.undoImage(read, 0, 0);
            process.threads().forEach(process::blockSignals);
            List<ThreadImage> threads = capture.withContinuedCalls(read);
            undo = capture.undoImage(threads, 0, 0);
            List<OpenMemory> openMemory = MemoryViews.mapOpenMemory(process);
            undo = undo.withOpenMemory(openMemory);
            ProcessImage image = processorMasks.restoreIn(
                    arrival().restoreIn(capture.complete(threads, slots, Capture.ProcessSignals.TRAVEL)));
            undo = image.with(bodyVdso.homeMappings(image.mappings())).withOpenMemory(openMemory);
            return undo;
        });
    }

    /** Describes a signal handler that would crash the captured body on another node. */
    public Optional<String> findHandlerInVdso(ProcessImage captured) {
        return tracer.call(() -> SignalFrames.findObstacle(process, captured, vdso()));
    }

    /**
     * Subtracts the time since {@link #complete} from the timeouts of waits that threads will continue. Must run on the
     * tracer thread.
     */
    public void shortenWaits() {
        InterruptedWaits waits = new InterruptedWaits(process);
        long elapsedNanos = System.nanoTime() - completedAtNanos;
        for (int tid : process.threads()) {
            int hostTid = process.hostTid(tid);
            Registers registers = process.ptrace().registers(hostTid);
            if (Errno.isRestart(registers.rax())) {
                waits.shortenIfTimed(registers, elapsedNanos);
                process.ptrace().setRegisters(hostTid, registers);
            }
        }
    }

    /**
     * Restores the registers and signal masks of a body whose move was cancelled, also after a capture that has failed.
     *
     * @return the restored threads; empty if no capture has changed the body
     */
    public Optional<ProcessImage> restore() {
        return tracer.call(() -> {
            ProcessImage image = undo;
            if (image == null) {
                return Optional.empty();
            }
            process.batch(process.leader(), MemoryViews.unmapSteps(image.openMemory()));
            signals.putBack(image.threadsOnly());
            new ThreadRebuild(process, new InterruptedWaits(process).withTimeoutsAfterMove(image)).restoreRegisters();
            undo = null;
            return Optional.of(image);
        });
    }

    @Override
    public void close() {
        vessel.kill();
        // The tracer must be closed before the vessel. While threads are traced, only the tracer is notified of their
        // end (ptrace(2)).
        tracer.closeAfterKill(Vessel.EXIT_TIMEOUT);
        vessel.close();
    }
}
