package org.fulcrum.runtime.linux.deputy;

import static org.fulcrum.runtime.abi.FileControl.F_DUPFD_CLOEXEC;
import static org.fulcrum.runtime.abi.PollEvents.POLLIN;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_NOFILE;
import static org.fulcrum.runtime.abi.SignalNumbers.SA_RESTORER;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.SignalDescriptors;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.linux.state.SettingsCalls;
import org.fulcrum.runtime.linux.state.SignalRemoval;
import org.fulcrum.runtime.linux.state.ThreadRebuild;
import org.fulcrum.runtime.linux.state.ThreadTimers;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.linux.trace.DeputyGuard;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.Ptrace;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.linux.trace.TraceeDescriptors.Pair;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;

/**
 * Turns a stopped process into a deputy when its program moves away, and prepares the deputy for the program's return.
 * In a deputy, each thread is a mirror, and an extra thread listens for signals. All these threads execute only the
 * parasite, the runtime's code in the process. The deputy's memory is empty, and no tracer is attached.
 */
public final class DeputyParking {
    private static final long LISTENER_TIMEOUT_NANOS = 5_000_000_000L;

    private DeputyParking() {}

    /**
     * A process that serves as a deputy.
     *
     * @param mirrors the deputy's mirrors
     * @param listenerSocket the runtime's end of the signal listener's socket
     * @param listenerTid thread id of the signal listener
     * @param listenerSlot slot of the signal listener in the scratch region
     * @param listenerCalls makes the signal listener execute calls
     * @param pidfd descriptor that becomes readable when the deputy ends
     * @param minDescriptor lowest number for the runtime's descriptors in the deputy
     * @param signalMasks signals that each signalfd of the process read when it became a deputy, by descriptor
     */
    public record Deputy(
            Mirrors mirrors,
            int listenerSocket,
            int listenerTid,
            int listenerSlot,
            ListenerCalls listenerCalls,
            int pidfd,
            int minDescriptor,
            Map<Integer, Long> signalMasks)
            implements AutoCloseable {

        /** Returns the runtime's descriptors in the deputy, each with the slot of the thread that uses it. */
        public Map<Integer, Integer> runtimeDescriptors() {
            Map<Integer, Integer> own = new TreeMap<>();
            mirrors.all().values().forEach(m -> own.put(mirrors.controlBlocks().socketDescriptor(m.slot()), m.slot()));
            own.put(mirrors.controlBlocks().socketDescriptor(listenerSlot), listenerSlot);
            return own;
        }

        /**
         * Moves one of the runtime's sockets in the deputy to another descriptor number, because the program needs the
         * current number.
         *
         * @param idleMirror executes the calls
         * @return false if no other number is free
         */
        public boolean moveSocket(int descriptor, Mirrors.Mirror idleMirror) {
            int slot = Objects.requireNonNull(runtimeDescriptors().get(descriptor));
            long newDescriptor = mirrors.call(idleMirror, Nr.FCNTL, descriptor, F_DUPFD_CLOEXEC, minDescriptor);
            if (Kernel.failed(newDescriptor)) {
                return false;
            }
            mirrors.controlBlocks().writeSocket(slot, (int) newDescriptor);
            if (slot != idleMirror.slot()) {
                mirrors.all().values().stream()
                        .filter(m -> m.slot() == slot)
                        .map(Mirrors.Mirror::localTid)
                        .findFirst()
                        .ifPresentOrElse(Mirrors::awaitCall, () -> Mirrors.awaitCall(listenerTid));
            }
            mirrors.call(idleMirror, Nr.CLOSE, descriptor);
            return true;
        }

        @Override
        public synchronized void close() {
            if (!mirrors.isClosed()) { // after the first time, the numbers may belong to other programs
                mirrors.close();
                Descriptors.close(listenerSocket);
                Descriptors.close(pidfd);
            }
        }
    }

    /**
     * Turns a process into a deputy. All its threads must be held by the tracer; afterwards they run untraced. Must run
     * on the tracer thread.
     *
     * @param mappings the current mappings of the process whose memory must be freed now, with their flags
     * @param signalMasks signals that each signalfd of the process reads, by descriptor
     */
    static Deputy park(
            TracedProcess process,
            Resources resources,
            ProcessImage image,
            List<Vma> mappings,
            Map<Integer, Long> signalMasks) {
        List<Integer> tids = process.threads();
        tids.forEach(tid -> ThreadRebuild.unregisterSequence(process, tid));
        image.threads().forEach(t -> SignalRemoval.removeTravellingSignals(process, t));
        new ThreadTimers(process).disarm();
        process.stash().clear(); // its signals are in the image or in the signal log
        freeMemory(process, mappings);
        long scratch = process.injection().scratch();
        HomecomingRoom.restoreSlots(process, scratch + ParasiteLayout.regionBytes(image.scratchSlots()));
        Mirrors mirrors = new Mirrors(process.pid(), scratch, image.scratchSlots());
        for (int i = 0; i < tids.size(); i++) {
            int slot = mirrors.reserveSlot();
            Pair pair = resources.pairs().get(i);
            mirrors.controlBlocks().write(slot, pair.processFd(), 0);
            makeMirror(process, mirrors, tids.get(i), slot, pair);
        }
        return startDeputy(process, mirrors, resources, signalMasks);
    }

    /**
     * Resources that a deputy needs and that the kernel may refuse.
     *
     * @param minDescriptor lowest number for further descriptors of the runtime in the deputy
     * @param pairs a socket pair for each thread, and a last one for the signal listener
     * @param listenerTid tid of a new, stopped thread for the signal listener
     */
    record Resources(int minDescriptor, List<Pair> pairs, int listenerTid) {
        /** Removes the resources from a process that does not become a deputy. */
        void release(TracedProcess process) {
            process.descriptors().closePairs(pairs);
            int tid = PidNamespace.innerId(listenerTid);
            process.add(tid, listenerTid);
            process.endThread(tid);
        }
    }

    /**
     * Reserves the resources of a deputy before any state of the program is discarded. If this method fails, the
     * program can continue.
     */
    static Resources reserve(TracedProcess process) {
        int count = process.threads().size() + 1;
        Optional<List<Pair>> aboveLimit = pairsAboveLimit(process, count);
        int minDescriptor = aboveLimit.isPresent()
                ? DescriptorNumbers.highestMinDescriptor(process.pid(), 0)
                : DescriptorNumbers.minDescriptor(process.pid(), count);
        List<Pair> pairs = aboveLimit.orElseGet(() -> process.descriptors().pairs(count, minDescriptor));
        try {
            return new Resources(minDescriptor, pairs, ThreadRebuild.createThread(process));
        } catch (RuntimeException | Error e) {
            process.descriptors().closePairs(pairs);
            throw e;
        }
    }

    /** Creates the pairs above the process's limit. Empty if they fit below, or if the limit cannot be raised. */
    private static Optional<List<Pair>> pairsAboveLimit(TracedProcess process, int count) {
        OptionalInt first = DescriptorNumbers.firstAboveLimit(process.pid(), count);
        List<Long> limits = first.isEmpty() ? List.of() : ResourceLimits.all(process.pid());
        if (limits.isEmpty()) {
            return Optional.empty();
        }
        long soft = limits.get(2 * RLIMIT_NOFILE);
        long hard = limits.get(2 * RLIMIT_NOFILE + 1);
        long needed = (long) first.getAsInt() + count;
        if (!ResourceLimits.set(process.pid(), RLIMIT_NOFILE, needed, Math.max(hard, needed))) {
            return Optional.empty();
        }
        try {
            return Optional.of(process.descriptors().pairs(count, first.getAsInt()));
        } finally {
            ResourceLimits.set(process.pid(), RLIMIT_NOFILE, soft, hard);
        }
    }

    /** Starts the signal listener and detaches the tracer from all threads of the deputy. */
    static Deputy startDeputy(
            TracedProcess process, Mirrors mirrors, Resources resources, Map<Integer, Long> signalMasks) {
        DeputyGuard guard = mirrors.guard();
        Pair listenerPair = resources.pairs().getLast();
        int pidfd = Descriptors.pidfd(process.pid());
        // The small buffer leaves signals in the kernel's queue that the listener cannot send yet. There, several
        // standard signals with the same number become one.
        int deputyEnd = Descriptors.copyFromProcess(pidfd, listenerPair.processFd());
        Descriptors.minimizeSendBuffer(deputyEnd);
        Descriptors.close(deputyEnd);
        long listenerMask = SignalDescriptors.listenerMask(SignalDescriptors.union(signalMasks));
        int slot = mirrors.reserveSlot();
        mirrors.controlBlocks().write(slot, listenerPair.processFd(), listenerMask);
        startParasite(
                process,
                process.stopRegisters(process.leader()),
                resources.listenerTid(),
                mirrors.controlBlocks().address(slot),
                ParasiteLayout.LISTEN);
        List<Integer> tids = new ArrayList<>(process.threads());
        tids.replaceAll(process::hostTid);
        tids.add(resources.listenerTid());
        tids.forEach(tid -> Kernel.check(process.ptrace().detach(tid), "detaching from thread " + tid));
        return new Deputy(
                mirrors,
                listenerPair.runtimeFd(),
                resources.listenerTid(),
                slot,
                new ListenerCalls(
                        process.pid(),
                        resources.listenerTid(),
                        mirrors.controlBlocks().address(slot),
                        guard),
                pidfd,
                resources.minDescriptor(),
                signalMasks);
    }

    /**
     * Frees the deputy's memory, because the body has the current contents. Also installs the handler of the signal
     * that cancels a mirror's blocked call.
     *
     * @param mappings current mappings of the process, with their flags
     */
    static void freeMemory(TracedProcess process, List<Vma> mappings) {
        List<Step> steps = new ArrayList<>(DeputyMemory.freeSteps(process.pid(), mappings));
        Injection.Payload payload = process.injection().new Payload();
        long scratch = process.injection().scratch();
        ByteBuffer action = ByteBuffer.allocate(ProcessImage.SIGACTION_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        action.putLong(scratch + ParasiteLayout.WAKE)
                .putLong(SA_RESTORER)
                .putLong(scratch + ParasiteLayout.RESTORE)
                .putLong(0);
        long at = payload.add(action.array());
        steps.add(Step.of("rt_sigaction", Nr.RT_SIGACTION, Signals.CANCEL, at, 0, 8));
        steps.addAll(SettingsCalls.disarmSteps(payload));
        payload.write();
        process.batch(process.leader(), steps);
    }

    /** Turns a thread into the mirror of a slot. The slot's control block must be written already. */
    static void makeMirror(TracedProcess process, Mirrors mirrors, int tid, int slot, Pair pair) {
        startParasite(
                process,
                process.stopRegisters(tid),
                process.hostTid(tid),
                mirrors.controlBlocks().address(slot),
                ParasiteLayout.SERVE);
        mirrors.add(new Mirrors.Mirror(tid, process.hostTid(tid), slot, pair.runtimeFd()));
    }

    /**
     * Sets the registers of a stopped thread so that it starts at an entry point of the parasite, the runtime's code in
     * the process. The thread uses the stack of the slot whose control block is at {@code control}.
     */
    private static void startParasite(TracedProcess process, Registers base, int hostTid, long control, int entry) {
        Registers r = base.copy();
        r.rip(process.injection().scratch() + entry);
        r.rsp(control + ParasiteLayout.slotStackTop(0) - ParasiteLayout.slotOffset(0));
        r.rbp(0);
        r.origRax(-1);
        r.argument(0, control);
        process.ptrace().setRegisters(hostTid, r);
        process.ptrace().setSignalMask(hostTid, ~Signals.bit(Signals.CANCEL));
    }

    /**
     * Attaches the tracer to a deputy again, so that the program can return to this process. The mirrors of the body's
     * threads are held stopped. All other mirrors and the signal listener are ended, because they would still run in
     * the scratch region when it is unmapped. Closes the deputy. Must run on the tracer thread.
     *
     * @return the process, ready to be rebuilt
     */
    public static TracedProcess unpark(Ptrace ptrace, Deputy deputy, ProcessImage image) {
        int pid = deputy.mirrors().pid();
        deputy.mirrors().surplus(image.tids()).forEach(m -> deputy.mirrors().end(m, 0));
        if (!deputy.mirrors().awaitEnding()) {
            throw new IllegalStateException("a mirror thread of deputy " + pid + " did not end in time");
        }
        TracedProcess process = new TracedProcess(ptrace, pid, PidNamespace.innerId(pid));
        process.seizeAll(Ptrace.OPTIONS_HOME, deputy.listenerTid());
        DeputyGuard.requireScratch(process.pid(), image.scratchBase());
        process.adoptScratch(image.scratchBase(), image.scratchSlots());
        process.threads().forEach(process::blockSignals);
        endListener(process, deputy);
        process.threads().forEach(tid -> SignalRemoval.removeRuntimeSignals(process, tid));
        process.batch(
                process.leader(),
                deputy.runtimeDescriptors().keySet().stream()
                        .map(fd -> Step.tolerant("close", Nr.CLOSE, fd))
                        .toList());
        deputy.close();
        return process;
    }

    /**
     * Ends the signal listener. Signals that the listener has taken but the body has not received are added to
     * {@link TracedProcess#stash()}, to be queued again later. They also stay in the signal log.
     */
    private static void endListener(TracedProcess process, Deputy deputy) {
        deputy.mirrors().controlBlocks().stopListener(deputy.listenerSlot());
        NativeMemory message = new NativeMemory(ParasiteLayout.SIGNAL_RECORD_BYTES);
        NativeMemory poll = new NativeMemory(8);
        long deadline = System.nanoTime() + LISTENER_TIMEOUT_NANOS;
        while (System.nanoTime() - deadline < 0) {
            Signals.cancel(process.pid(), deputy.listenerTid());
            poll.putInt(0, deputy.listenerSocket());
            poll.putInt(4, POLLIN);
            Kernel.call(Nr.POLL, poll.address(), 1, 1);
            long length = Kernel.call(
                    Nr.RECVFROM,
                    deputy.listenerSocket(),
                    message.address(),
                    ParasiteLayout.SIGNAL_RECORD_BYTES,
                    MSG_DONTWAIT,
                    0,
                    0);
            // A message with the size of a signal record is a signal. It is ignored here, because the signal log
            // contains it too.
            boolean isEnd = length >= 0 && length != ParasiteLayout.SIGNAL_RECORD_BYTES;
            if (isEnd && Mirrors.awaitEnd(process.pid(), deputy.listenerTid(), deadline)) {
                // The listener had to end first. It executed the parasite, the runtime's code in the process, which
                // will be unmapped soon.
                deputy.mirrors().signalLog().unconfirmed().forEach(taken -> process.stash(0, taken.info()));
                return;
            }
        }
        throw new IllegalStateException("the signal listener of deputy " + process.pid() + " did not end in time");
    }
}
