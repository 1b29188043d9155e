package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCONT;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.Ptrace;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ThreadImage;

/**
 * Puts signals back into the queues of a stopped process. These signals are older than the signals that are pending
 * there. Real-time signals of one number must be delivered in the order in which they were sent (signal(7)). If the
 * process has only one thread, the old signals go into the queue of this thread, which the kernel serves first. With
 * several threads, the newer signals are taken out and queued again after the old ones.
 *
 * <p>If the runtime did this work and ended before the last step, signals would be lost. So the process itself does the
 * work. The tasks and the progress are stored in the scratch region, the runtime's memory in the process (struct
 * parasite_queue). The next runtime continues from there. Confined to the tracer thread.
 */
public final class SignalRequeue {
    /** Marks a valid table of queues. A mirror may have left other data at the address of the table. */
    private static final long MARK = 0x736c_616e_6769_7301L;

    /**
     * Offset of the table of queues in the scratch region. It comes after the memory that clone calls of the body use
     * (guest/running/BodyTracing). No mirror uses its slot while signals are put back.
     */
    private static final long TABLE_OFFSET = ParasiteLayout.slotOffset(0) + 0x4_0000;

    private static final int TABLE_BYTES = 1 << 16;
    private static final int TABLE_HEAD_BYTES = 3 * Long.BYTES;
    private static final int ENTRY_BYTES = 2 * Long.BYTES;

    /** Max number of newer signals that are taken out of a queue. */
    private static final int MAX_NEWER = 4096;

    private static final int RED_ZONE_BYTES = 128;
    private static final int BUFFER_BYTES = 256;

    private final TracedProcess process;

    public SignalRequeue(TracedProcess process) {
        this.process = process;
    }

    /**
     * Head of the table of queues. After it, the table contains a thread id and an address for each queue.
     *
     * @param queues number of queues
     * @param free offset of the first free byte in the scratch region
     */
    private record Table(int queues, long free) {}

    /** Returns the number of slots that a scratch region needs to put back the signals of an image. */
    public static int requiredSlots(ProcessImage image) {
        long signals = image.allPending().count();
        return ParasiteLayout.BODY_SLOTS + (int) (2 * signals * Ptrace.SIGINFO_BYTES / ParasiteLayout.SLOT_BYTES);
    }

    /**
     * Returns an image that also contains the signals caught while the threads were being stopped. These are in no
     * queue.
     */
    public ProcessImage withCaught(ProcessImage image) {
        return image.withSignalsAndThreads(
                pendingAndCaught(image.pending(), 0),
                image.threads().stream()
                        .map(t -> t.withPending(pendingAndCaught(t.pending(), t.tid())))
                        .toList());
    }

    private List<byte[]> pendingAndCaught(List<byte[]> pending, int tid) {
        List<byte[]> all = new ArrayList<>(pending);
        process.stash().stream().filter(s -> s.tid() == tid).forEach(s -> all.add(s.info()));
        return all;
    }

    /**
     * SIGCONT and the stop signals cancel each other, and the last one counts (POSIX, 2.4.1). So an older one must not
     * be queued after a newer one that is pending now.
     */
    private ProcessImage withoutCancelled(ProcessImage image) {
        long newer = ProcFs.statusMask(process.pid(), "ShdPnd");
        boolean continues = (newer & Signals.bit(SIGCONT)) != 0;
        boolean stops = IntStream.rangeClosed(1, Long.SIZE)
                .anyMatch(signal -> (newer & Signals.bit(signal)) != 0 && Signals.stopsByDefault(signal));
        UnaryOperator<List<byte[]>> filter = infos -> infos.stream()
                .filter(info -> SignalInfo.signal(info) == SIGCONT
                        ? !stops
                        : !continues || !Signals.stopsByDefault(SignalInfo.signal(info)))
                .toList();
        return image.withSignalsAndThreads(
                filter.apply(image.pending()),
                image.threads().stream()
                        .map(t -> t.withPending(filter.apply(t.pending())))
                        .toList());
    }

    /** Writes an empty table of queues over the data that mirrors have left in the scratch region. */
    public void clearTable() {
        write(new Table(0, TABLE_OFFSET + TABLE_BYTES));
    }

    /**
     * Completes the work of a runtime that ended.
     *
     * @return whether there was any work; if so, the signals that this runtime had recorded are now in their queues
     */
    public boolean finish() {
        int queues = table().queues();
        queueSignals(0, queues);
        return queues > 0;
    }

    /**
     * Puts back the signals of an image and the signals that were caught.
     *
     * @return whether there were any
     */
    public boolean putBack(ProcessImage image) {
        // The thread's own queue is served first, before newer signals. A body has no newer signals, and its runtime
        // searches the queue of the process for those of timers.
        return putBack(image, process.threads().size() == 1 && process.courier() == 0);
    }

    /** Like {@link #putBack}, for a process that becomes a deputy. Its listener reads only the queue of the process. */
    public boolean putBackInDeputy(ProcessImage image) {
        return putBack(image, false);
    }

    private boolean putBack(ProcessImage image, boolean usesOnlyThreadQueue) {
        ProcessImage merged = withoutCancelled(withCaught(image));
        process.stash().clear();
        Table before = table();
        Table after = before;
        if (usesOnlyThreadQueue) {
            List<byte[]> all = new ArrayList<>();
            merged.threads().forEach(t -> all.addAll(t.pending()));
            all.addAll(merged.pending());
            after = add(after, process.leader(), all);
        } else {
            after = add(after, 0, merged.pending());
            for (ThreadImage t : merged.threads()) {
                after = add(after, t.tid(), t.pending());
            }
        }
        if (after.queues() == before.queues()) {
            return false;
        }
        write(after); // if this runtime ends now, the next one does the work
        queueSignals(before.queues(), after.queues());
        return true;
    }

    private Table add(Table table, int tid, List<byte[]> signals) {
        List<byte[]> merged = TimerOverruns.mergeByTimer(signals);
        if (merged.isEmpty()) {
            return table;
        }
        int thread = tid == 0 ? process.leader() : tid;
        long newer = 0;
        if (tid == 0) { // take out newer signals, unless the thread's own queue has signals of the same number
            List<byte[]> own = process.ptrace().pendingSignals(process.hostTid(thread), false);
            newer = signalBits(merged) & ~signalBits(own);
        }
        int infos = merged.size() + (newer == 0 ? 0 : MAX_NEWER);
        long address = process.injection().scratch() + table.free();
        write(address, tid, newer, infos, 0, merged.size(), 0);
        for (int i = 0; i < merged.size(); i++) {
            long at = address + ParasiteLayout.QUEUE_HEAD_BYTES + (long) i * Ptrace.SIGINFO_BYTES;
            process.memory().write(process.pid(), at, merged.get(i));
        }
        write(entry(table.queues()), thread, address);
        long bytes = ParasiteLayout.QUEUE_HEAD_BYTES + (long) infos * Ptrace.SIGINFO_BYTES;
        return new Table(table.queues() + 1, table.free() + bytes);
    }

    private static long signalBits(List<byte[]> infos) {
        return infos.stream()
                .mapToLong(info -> Signals.bit(SignalInfo.signal(info)))
                .reduce(0, (a, b) -> a | b);
    }

    private void queueSignals(int from, int to) {
        for (int i = from; i < to; i++) {
            ByteBuffer entry = read(entry(i), ENTRY_BYTES);
            int thread = (int) entry.getLong();
            process.batch(thread, List.of(Step.of("queueing signals", ParasiteLayout.REQUEUE, entry.getLong())));
        }
    }

    private Table table() {
        ByteBuffer head = read(tableAddress(), TABLE_HEAD_BYTES);
        return head.getLong() == MARK
                ? new Table((int) head.getLong(), head.getLong())
                : new Table(0, TABLE_OFFSET + TABLE_BYTES);
    }

    private void write(Table table) {
        write(tableAddress(), MARK, table.queues(), table.free());
    }

    private long tableAddress() {
        return process.injection().scratch() + TABLE_OFFSET;
    }

    private long entry(int queue) {
        return tableAddress() + TABLE_HEAD_BYTES + (long) queue * ENTRY_BYTES;
    }

    private ByteBuffer read(long address, int bytes) {
        return ByteBuffer.wrap(process.memory().read(process.pid(), address, bytes))
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    private void write(long address, long... numbers) {
        ByteBuffer bytes = ByteBuffer.allocate(numbers.length * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (long number : numbers) {
            bytes.putLong(number);
        }
        process.memory().write(process.pid(), address, bytes.array());
    }

    /**
     * Puts back the signals of an image in a process without a scratch region. Its threads must wait in the vdso, where
     * {@link TracedProcess#enterWaitingLoop} puts them.
     */
    public void putBackWithoutScratch(ProcessImage image) {
        ProcessImage merged = withoutCancelled(withCaught(image));
        process.stash().clear();
        long at = bufferAddress(image);
        merged.pending().forEach(info -> queue(info, 0, at));
        for (ThreadImage t : merged.threads()) {
            t.pending().forEach(info -> queue(info, t.tid(), at));
        }
    }

    /**
     * Returns an address for a siginfo below the red zone of a thread's stack. The program has no data there (System V
     * ABI, 3.2.2).
     */
    private long bufferAddress(ProcessImage image) {
        long stack = process.stopRegisters(process.leader()).rsp();
        long scratch = image.scratchBase();
        if (stack >= scratch && stack < scratch + ParasiteLayout.regionBytes(image.scratchSlots())) {
            stack = image.threads().getFirst().registers().rsp(); // the scratch region no longer exists
        }
        return stack - RED_ZONE_BYTES - BUFFER_BYTES & -Long.BYTES;
    }

    private void queue(byte[] info, int tid, long at) {
        int signal = SignalInfo.signal(info);
        process.memory().write(process.pid(), at, info);
        // A process may send itself any siginfo (rt_sigqueueinfo(2)). A failure must be reported, because it would lose
        // the signal.
        if (tid == 0) {
            process.callOrThrow(
                    process.leader(), "queueing a signal", Nr.RT_SIGQUEUEINFO, process.leader(), signal, at);
        } else {
            process.callOrThrow(tid, "queueing a signal", Nr.RT_TGSIGQUEUEINFO, process.leader(), tid, signal, at);
        }
    }
}
