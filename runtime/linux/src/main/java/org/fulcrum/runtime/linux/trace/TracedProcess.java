package org.fulcrum.runtime.linux.trace;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.pages.GuardPages;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.proc.TimerList;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.platform.Vma;
import org.jspecify.annotations.Nullable;

/**
 * A process whose threads are stopped by this tracer, with the means to make them execute calls. Threads are identified
 * by the id that their program sees ({@code homeTid}). In a body or a container they have another id on this node
 * ({@code hostTid}). Confined to the tracer thread.
 */
public final class TracedProcess {
    private static final int MAX_VDSO_TURNS = 2000;
    private static final int MAX_HANDLER_TURNS = 200;
    private final Ptrace ptrace;
    private final ThreadFreeze threadFreeze;
    private final RemoteMemory memory = new RemoteMemory();
    private final int pid;
    private final int leader;
    private final TreeMap<Integer, Integer> hostTid = new TreeMap<>();
    private final Map<Integer, Registers> registersByTid = new HashMap<>();
    private final List<PendingSignal> stash = new ArrayList<>();
    private final Injection injection;
    private int courier;

    /**
     * A signal that was about to be delivered when the tracer stopped its thread.
     *
     * @param tid thread to which it was sent; 0 for the whole process
     * @param info its siginfo
     */
    public record PendingSignal(int tid, byte[] info) {
        /** Returns the signal number. */
        public int signal() {
            return info[0];
        }
    }

    /**
     * Creates an instance without attaching to any thread.
     *
     * @param pid process id in the runtime's PID namespace
     * @param leader process id at home
     */
    public TracedProcess(Ptrace ptrace, int pid, int leader) {
        this.ptrace = ptrace;
        this.pid = pid;
        this.leader = leader;
        injection = new Injection(ptrace, memory, pid, 0);
        threadFreeze = new ThreadFreeze(ptrace, pid, (tid, info) -> stash(PidNamespace.innerId(tid), info));
    }

    /** Returns the ptrace requests of this tracer. */
    public Ptrace ptrace() {
        return ptrace;
    }

    /** Returns the reader and writer for memory of the process. */
    public RemoteMemory memory() {
        return memory;
    }

    /** Returns the object that makes threads of the process execute calls. */
    public Injection injection() {
        return injection;
    }

    /** Returns the process id in the runtime's PID namespace. */
    public int pid() {
        return pid;
    }

    /** Returns the process id at home. */
    public int leader() {
        return leader;
    }

    /** Returns the ids at home of the program's threads that are attached, ascending. */
    public List<Integer> threads() {
        return hostTid.keySet().stream().filter(t -> t != courier).toList();
    }

    /**
     * Marks an attached thread as the courier. This thread executes calls for the runtime and is not part of the
     * program.
     */
    public void setCourier(int homeTid) {
        courier = homeTid;
    }

    /** Returns the thread id of the courier, the runtime's own thread in a body. 0 if there is none. */
    public int courier() {
        return courier;
    }

    /** Returns the id at home of the thread that has the id {@code tid} on this node. 0 if there is none. */
    public int homeTid(int tid) {
        return hostTid.entrySet().stream()
                .filter(e -> e.getValue() == tid)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(0);
    }

    /** Returns the id on this node of the thread that has the id {@code homeTid} at home. */
    public int hostTid(int homeTid) {
        Integer tid = hostTid.get(homeTid);
        if (tid == null) {
            throw new IllegalStateException("thread " + homeTid + " of process " + leader + " is not attached");
        }
        return tid;
    }

    /** Returns whether the tracer is attached to a thread. */
    public boolean has(int homeTid) {
        return hostTid.containsKey(homeTid);
    }

    /** Adds a thread that the tracer is attached to. */
    public void add(int homeTid, int tid) {
        hostTid.put(homeTid, tid);
    }

    /** Removes a thread that has ended. */
    public void remove(int homeTid) {
        hostTid.remove(homeTid);
        registersByTid.remove(homeTid);
    }

    /** Returns the signals that were caught while threads were being stopped. */
    public List<PendingSignal> stash() {
        return stash;
    }

    /** Attaches to all threads of the process and stops them, including threads that are created in the meantime. */
    public void seizeAll(long options) {
        seizeAll(options, 0);
    }

    /** Attaches to all threads of the process except one, and stops them. */
    public void seizeAll(long options, int except) {
        Set<Integer> attached = new HashSet<>(hostTid.values());
        boolean nested = PidNamespace.isNested(pid);
        for (int before = -1; before < attached.size(); ) {
            before = attached.size();
            threadFreeze.seizeAll(
                    ProcFs.threads(pid).stream()
                            .filter(tid -> tid != except && !attached.contains(tid))
                            .toList(),
                    options,
                    tid -> {
                        attached.add(tid);
                        int homeTid = nested ? PidNamespace.innerId(tid) : tid;
                        hostTid.put(homeTid, tid);
                        repeatCallEndedByStop(homeTid, tid);
                    });
        }
        if (pid != except && !hostTid.containsKey(leader)) {
            throw new KernelException("attaching to the first thread of process " + pid, Errno.ESRCH);
        }
    }

    /**
     * Makes a thread repeat a call that its stop has ended with EINTR. This happens at once, because the program
     * continues if the runtime dies now. {@link #stopRegisters} still shows the stop.
     */
    private void repeatCallEndedByStop(int homeTid, int tid) {
        Registers stopped = ptrace.registers(tid);
        if (StoppedCalls.endedByTracer(stopped)) {
            registersByTid.put(homeTid, stopped);
            Registers repeating = stopped.copy();
            repeating.rax(-Errno.ERESTARTNOHAND);
            ptrace.setRegisters(tid, repeating);
        }
    }

    /** Stores a caught signal, unless the thread will cause it again. */
    public void stash(int homeTid, byte[] info) {
        if (!SignalInfo.synchronousFault(info)) {
            boolean own = SignalInfo.threadDirected(info) || TimerList.isSentByThreadTimer(pid, info);
            stash.add(new PendingSignal(own ? homeTid : 0, info));
        }
    }

    /** Returns the registers with which injected calls start. They are read once per stop. */
    public Registers stopRegisters(int homeTid) {
        return registersByTid.computeIfAbsent(homeTid, l -> ptrace.registers(hostTid(l)));
    }

    /** Discards the registers that {@link #stopRegisters} has stored. Must be called after the threads have run. */
    public void forgetStopRegisters() {
        registersByTid.clear();
    }

    /** Blocks all signals except SIGTRAP in a thread. Injected calls need this. */
    public void blockSignals(int homeTid) {
        ptrace.setSignalMask(hostTid(homeTid), Injection.INJECTION_MASK);
    }

    /** Executes a call in a thread. If the call fails, throws {@link KernelException}. */
    public long callOrThrow(int homeTid, String action, int nr, long... arguments) {
        return injection.callOrThrow(hostTid(homeTid), stopRegisters(homeTid), action, nr, arguments);
    }

    /** Executes a call in a thread. Returns its result or a negative errno. */
    public long call(int homeTid, int nr, long... arguments) {
        return injection.call(hostTid(homeTid), stopRegisters(homeTid), nr, arguments);
    }

    /** Executes several calls in a thread. Returns their results. */
    public long[] batch(int homeTid, List<Injection.Step> steps) {
        return withTraps(() -> injection.batch(hostTid(homeTid), stopRegisters(homeTid), steps));
    }

    /** Runs work in which threads stop at breakpoints. */
    <T> T withTraps(Supplier<T> work) {
        return courier == 0 ? work.get() : BreakpointGuard.keepIgnoredSignal(this, work);
    }

    /** Ends a stopped thread. */
    public void endThread(int homeTid) {
        try {
            call(homeTid, Nr.EXIT, 0);
        } catch (TraceeEnded ended) {
            remove(homeTid);
        }
    }

    /** Returns access to the descriptors of the process. */
    public TraceeDescriptors descriptors() {
        return descriptorsBy(leader);
    }

    /** Returns access to the descriptors of the process, for which this stopped thread makes the calls. */
    public TraceeDescriptors descriptorsBy(int homeTid) {
        return new TraceeDescriptors(injection, memory, pid, hostTid(homeTid), stopRegisters(homeTid));
    }

    /** Returns the mappings of the process without the scratch region, which belongs to the runtime. */
    public List<Vma> mappings() {
        try {
            return withoutScratch(ProcFs.mappings(pid));
        } catch (IOException e) {
            throw new UncheckedIOException("reading the mappings of process " + pid, e);
        }
    }

    /**
     * Returns the mappings of the process with their {@link Vma#flags}. Leaves out the scratch region, which belongs to
     * the runtime.
     */
    public List<Vma> mappingsWithFlags() {
        try {
            return GuardPages.splitMappings(pid, withoutScratch(ProcFs.mappingsWithFlags(pid)));
        } catch (IOException e) {
            throw new UncheckedIOException("reading the mappings of process " + pid, e);
        }
    }

    /**
     * Returns an address at which {@code bytes} bytes are free in the process and do not overlap the mappings
     * {@code others}.
     */
    public long findFreeAddress(List<Vma> others, long bytes) {
        try {
            List<Vma> occupied = new ArrayList<>(others);
            occupied.addAll(ProcFs.mappings(pid));
            return Parasite.findBase(occupied, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException("reading the mappings of process " + pid, e);
        }
    }

    private List<Vma> withoutScratch(List<Vma> mappings) {
        long scratch = injection.scratch();
        return mappings.stream()
                .filter(v -> scratch == 0 || v.start() < scratch || v.start() >= scratch + scratchBytes)
                .filter(v -> !v.path().equals("[vsyscall]"))
                .toList();
    }

    private long scratchBytes;
    private @Nullable Vdso vdso;

    /** Returns the vdso of the process. It is searched only once, because the program cannot move it while stopped. */
    public Vdso vdso() {
        if (vdso == null) {
            vdso = Vdso.in(this);
        }
        return vdso;
    }

    /** Must be called after the runtime has moved the vdso. */
    public void forgetVdso() {
        vdso = null;
    }

    /** Makes threads execute further calls in the vdso. Only single calls are possible there. */
    public void injectInVdso() {
        injection.useInjectionPoint(vdso().prepare());
    }

    /**
     * Maps the scratch region, the runtime's memory in the process, and writes the runtime's code into it. Must follow
     * {@link #injectInVdso}.
     */
    public void createScratch(long base, int slots) {
        scratchBytes = ParasiteLayout.regionBytes(slots);
        int flags = 0x2 | 0x20 | 0x100000 | 0x4000; // PRIVATE, ANONYMOUS, FIXED_NOREPLACE, NORESERVE
        callOrThrow(leader, "mapping the scratch region", Nr.MMAP, base, ParasiteLayout.CODE_BYTES, 3, flags, -1, 0);
        try {
            Kernel.check(growScratch(base), "mapping the scratch region in process " + pid);
            installParasite(base);
        } catch (KernelException e) {
            call(leader, Nr.MUNMAP, base, scratchBytes);
            throw e;
        }
    }

    /**
     * Completes the scratch region of a runtime that ended while creating it. Perhaps the region has only its first
     * page, or contains no code yet.
     */
    public void completeScratch(long base, int slots) {
        injectInVdso();
        scratchBytes = ParasiteLayout.regionBytes(slots);
        growScratch(base); // fails if the region already has its size
        installParasite(base);
    }

    /**
     * Grows the scratch region from its first page to its full size. If the program locks all new mappings
     * (mlockall(2)), only this page counts towards its limit and is filled with memory.
     */
    private long growScratch(long base) {
        call(leader, Nr.MUNLOCK, base, ParasiteLayout.CODE_BYTES);
        return call(leader, Nr.MREMAP, base, ParasiteLayout.CODE_BYTES, scratchBytes, 0);
    }

    private void installParasite(long base) {
        long result = call(leader, Nr.MPROTECT, base, ParasiteLayout.CODE_BYTES, Vma.READ | Vma.EXEC);
        Kernel.check(
                result,
                result == -Errno.EACCES
                        ? "a move needs new executable memory, which PR_SET_MDWE (MemoryDenyWriteExecute in systemd)"
                                + " or SELinux forbids in process " + pid
                        : "protecting the parasite");
        Parasite.install(pid, base);
        injection.useScratch(base);
    }

    /** Uses a scratch region that already exists. */
    public void adoptScratch(long base, int slots) {
        scratchBytes = ParasiteLayout.regionBytes(slots);
        injection.useScratch(base);
    }

    /** Unmaps all but the first slots of the scratch region. No thread may run the parasite's loops afterwards. */
    public void shrinkScratch(int slots) {
        long keptBytes = ParasiteLayout.regionBytes(slots);
        if (keptBytes < scratchBytes) {
            call(leader, Nr.MUNMAP, injection.scratch() + keptBytes, scratchBytes - keptBytes);
        }
    }

    /** Unmaps the scratch region. This must be the last injected call, and no thread may execute code in the region. */
    public void removeScratch() {
        long base = injection.scratch();
        injectInVdso();
        callOrThrow(leader, "unmapping the scratch region", Nr.MUNMAP, base, scratchBytes);
    }

    /**
     * Moves all threads to a loop in the vdso. If this runtime ends, they wait there for the next runtime. From now
     * until {@code ResumeState} is applied, no thread can continue the program on its own.
     */
    public void enterWaitingLoop() {
        Vdso vdso = vdso();
        vdso.prepare();
        for (int homeTid : threads()) {
            if (vdso.waitingLoop() != 0) {
                ptrace.setSignalMask(hostTid(homeTid), Injection.HELD_THREAD_MASK);
                Registers r = stopRegisters(homeTid).copy();
                r.rip(vdso.waitingLoop());
                r.origRax(-1);
                ptrace.setRegisters(hostTid(homeTid), r);
            }
            blockSignals(homeTid);
        }
    }

    /** Detaches from all threads, which then stay in the waiting loop until a tracer restores their registers. */
    public void leaveInWaitingLoop() {
        enterWaitingLoop();
        if (vdso().waitingLoop() == 0) {
            throw new IllegalStateException("the vdso of this kernel has no room for the waiting loop");
        }
        threads().forEach(tid -> ptrace.detach(hostTid(tid)));
    }

    /**
     * Returns whether the runtime has parked a thread: in the waiting loop in the vdso, or in the scratch region at
     * {@code base}.
     */
    public boolean isInWaitingLoop(int homeTid, Vdso vdso, long base, int slots) {
        Registers r = ptrace.registers(hostTid(homeTid));
        return vdso.isAtInjectionPoint(r) || r.rip() >= base && r.rip() < base + ParasiteLayout.regionBytes(slots);
    }

    /**
     * Brings all threads from any kind of stop to one after which the kernel handles their interrupted calls. Only then
     * do restart codes in the registers have an effect (arch/x86/kernel/signal.c, arch_do_signal_or_restart).
     */
    public void prepareCallRestarts() {
        List<Integer> tids = threads().stream().map(this::hostTid).toList();
        for (int tid : tids) {
            ptrace.interrupt(tid);
            ptrace.resume(tid, 0);
        }
        for (int tid : tids.reversed()) { // the end of the first thread is reported last
            if (!threadFreeze.awaitStop(tid)) {
                throw new KernelException("thread " + tid + " has ended", Errno.ESRCH);
            }
        }
    }

    /**
     * Lets threads run until they have left the vdso. They are not single-stepped, because the trap of a step would
     * kill them if the tracer ended. A running thread just continues the program. A short signal handler that has
     * interrupted the vdso also runs to its end.
     *
     * @param options ptrace options for new threads, as in {@link #seizeAll(long)}
     */
    public void runOutOfVdso(long options) {
        Optional<Vdso> found = Vdso.of(this);
        vdso = found.orElse(null);
        for (int turn = 0; found.isPresent() && runOut(found.get(), turn < MAX_HANDLER_TURNS); turn++) {
            forgetVdso(); // the program has run
            if (turn == MAX_VDSO_TURNS) {
                throw new KernelException("process " + pid + " does not leave the vdso", Errno.EAGAIN);
            }
            seizeAll(options);
        }
    }

    private boolean runOut(Vdso vdso, boolean awaitsHandlers) {
        boolean any = false;
        for (int homeTid : threads()) {
            int tid = hostTid(homeTid);
            Registers registers = ptrace.registers(tid);
            if (vdso.executes(registers) || (awaitsHandlers && vdso.isInterruptedByHandler(tid, registers))) {
                any = true;
                if (!threadFreeze.runBriefly(tid)) {
                    remove(homeTid);
                }
            }
        }
        return any;
    }
}
