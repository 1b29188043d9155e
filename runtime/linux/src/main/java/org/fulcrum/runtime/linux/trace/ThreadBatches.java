package org.fulcrum.runtime.linux.trace;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.trace.Injection.Step;

/**
 * Makes many stopped threads execute a few calls each, at the same time. One after the other, each thread would cost
 * two switches between processors. Needs the scratch region. Confined to the tracer thread.
 */
public final class ThreadBatches {
    /** Part of the batch area for the steps, the data and the stack of one thread. A signal frame must fit. */
    private static final int PART_BYTES = 16 << 10;

    private static final int DATA_OFFSET = 1 << 10;
    private static final int GROUP_SIZE = ParasiteLayout.STEP_AREA_BYTES / PART_BYTES;

    private ThreadBatches() {}

    /**
     * The calls of one thread.
     *
     * @param data bytes that the calls read or overwrite; at most 1 KiB
     * @param steps returns up to 14 steps for the address of these bytes
     */
    public record Task(int tid, byte[] data, LongFunction<List<Step>> steps) {}

    /**
     * Returns the data of each task after its calls, by thread id. All threads are stopped, also after a failed call.
     */
    public static Map<Integer, ByteBuffer> run(TracedProcess process, List<Task> tasks) {
        return process.withTraps(() -> {
            Map<Integer, ByteBuffer> answers = new HashMap<>();
            for (int from = 0; from < tasks.size(); from += GROUP_SIZE) {
                runGroup(process, tasks.subList(from, Math.min(tasks.size(), from + GROUP_SIZE)), answers);
            }
            return answers;
        });
    }

    private static void runGroup(TracedProcess process, List<Task> tasks, Map<Integer, ByteBuffer> answers) {
        Injection injection = process.injection();
        List<List<Step>> steps = new ArrayList<>();
        for (Task task : tasks) {
            long part = part(process, steps.size());
            steps.add(task.steps().apply(part + DATA_OFFSET));
            process.memory().write(process.pid(), part + DATA_OFFSET, task.data());
            injection.startBatch(
                    process.hostTid(task.tid()),
                    process.stopRegisters(task.tid()),
                    steps.getLast(),
                    part,
                    part + PART_BYTES - 64);
        }
        tasks.forEach(task -> injection.awaitTrap(process.hostTid(task.tid())));
        for (int i = 0; i < tasks.size(); i++) {
            injection.resultsOf(steps.get(i), part(process, i));
            byte[] data = process.memory()
                    .read(
                            process.pid(),
                            part(process, i) + DATA_OFFSET,
                            tasks.get(i).data().length);
            answers.put(tasks.get(i).tid(), ByteBuffer.wrap(data).order(ByteOrder.LITTLE_ENDIAN));
        }
    }

    private static long part(TracedProcess process, int index) {
        return process.injection().scratch() + ParasiteLayout.BATCH_AREA + (long) index * PART_BYTES;
    }
}
