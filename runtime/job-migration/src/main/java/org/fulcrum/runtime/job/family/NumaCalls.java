package org.fulcrum.runtime.job.family;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Scheduling;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.Vma;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and restores the {@link NumaLayout} of a process. See mbind(2) and move_pages(2). */
public final class NumaCalls {
    private static final Logger LOG = LoggerFactory.getLogger(NumaCalls.class);
    private static final Path NODES = Path.of("/sys/devices/system/node");
    private static final Pattern NODE_COUNT = Pattern.compile(" N(\\d+)=");
    private static final int MASK_BYTES = 128;

    /** The kernel ignores the last bit of this count. */
    private static final int MASK_BITS = 8 * MASK_BYTES + 1;

    private static final int MPOL_F_ADDR = 2;
    private static final int MPOL_MF_MOVE = 2;
    private static final int MPOL_F_RELATIVE_NODES = 1 << 14;
    private static final int PAGES_PER_CALL = 4096;

    /** A query of each page would lengthen the pause. A prime stride meets all nodes of interleaved memory. */
    private static final long MIN_STRIDE_PAGES = 60;

    private static final long MAX_SAMPLES_PER_MAPPING = 1 << 14;

    /** The CPUs of each NUMA node that has some. */
    private static final Map<Integer, BitSet> CPUS = listIn("has_cpu").stream()
            .boxed()
            .collect(Collectors.toMap(node -> node, node -> listIn("node" + node + "/cpulist")));

    private static final boolean HAS_SEVERAL_NODES = listIn("has_memory").cardinality() > 1;

    private NumaCalls() {}

    private static BitSet listIn(String file) {
        return KernelText.numbers(KernelFiles.read(NODES.resolve(file)));
    }

    private static BitSet nodesOfThread(TracedProcess process, int tid) {
        BitSet processors = BitSet.valueOf(Scheduling.processorsOf(process.hostTid(tid)));
        BitSet nodes = new BitSet();
        CPUS.forEach((node, cpus) -> nodes.set(node, cpus.intersects(processors)));
        return nodes;
    }

    /** Returns the layout of a stopped process; none on a machine with one NUMA node. */
    static List<NumaLayout> read(TracedProcess process) {
        if (!HAS_SEVERAL_NODES) {
            return List.of();
        }
        Map<Long, Vma> mappings = process.mappings().stream().collect(Collectors.toMap(Vma::start, v -> v));
        List<NumaLayout.Range> ranges = new ArrayList<>();
        for (String line :
                ProcFs.text(process.pid(), "numa_maps").orElse("").lines().toList()) {
            String[] words = line.split(" ", 3);
            Vma v = mappings.get(Long.parseUnsignedLong(words[0], 16));
            // For a mapping without a policy, the line has that of the first thread.
            boolean mayHavePolicy = !words[1].equals("default");
            boolean hasPages = line.contains(" anon=");
            if (v != null && !v.kernelOwned() && (mayHavePolicy || hasPages)) {
                ranges.add(rangeOf(
                        process.pid(),
                        v,
                        mayHavePolicy
                                ? policyOf(process, process.leader(), v.start(), MPOL_F_ADDR)
                                : new NumaLayout.Policy(0, new byte[0]),
                        hasPages ? line : ""));
            }
        }
        return List.of(new NumaLayout(
                process.threads().stream()
                        .map(tid -> new NumaLayout.OfThread(
                                tid, nodesOfThread(process, tid).toByteArray(), policyOf(process, tid, 0, 0)))
                        .toList(),
                ranges));
    }

    /** If a container forbids the call, the process cannot have set a policy either. */
    private static NumaLayout.Policy policyOf(TracedProcess process, int tid, long address, int flags) {
        ByteBuffer mode = ints(0);
        ByteBuffer mask = struct(MASK_BYTES);
        SystemCalls.in(process, tid).call(Nr.GET_MEMPOLICY, mode, mask, MASK_BITS, address, flags);
        return new NumaLayout.Policy(
                mode.getInt(0), BitSet.valueOf(head(mask, MASK_BYTES)).toByteArray());
    }

    private static NumaLayout.Range rangeOf(int pid, Vma v, NumaLayout.Policy policy, String counts) {
        int[] nodes = NODE_COUNT
                .matcher(counts)
                .results()
                .mapToInt(node -> Integer.parseInt(node.group(1)))
                .toArray();
        if (nodes.length <= 1) {
            byte[] samples = nodes.length == 0 ? new byte[0] : new byte[] {sampleOf(nodes[0])};
            return new NumaLayout.Range(v.start(), v.end(), policy, v.length(), samples);
        }
        long minPages = Math.max(MIN_STRIDE_PAGES, v.length() / PAGE_BYTES / MAX_SAMPLES_PER_MAPPING);
        long stride =
                PAGE_BYTES * BigInteger.valueOf(minPages).nextProbablePrime().longValueExact();
        long[] pages = LongStream.iterate(v.start(), at -> at < v.end(), at -> at + stride)
                .toArray();
        ByteBuffer found = struct(Integer.BYTES * pages.length);
        byte[] samples = new byte
                [RUNTIME.call(Nr.MOVE_PAGES, pid, pages.length, longs(pages), 0, found, 0) == 0 ? pages.length : 0];
        for (int i = 0; i < samples.length; i++) {
            samples[i] = sampleOf(found.getInt(Integer.BYTES * i));
        }
        return new NumaLayout.Range(v.start(), v.end(), policy, stride, samples);
    }

    private static byte sampleOf(int node) {
        return node < 0 || node > Byte.MAX_VALUE ? NumaLayout.NO_NODE : (byte) node;
    }

    /**
     * Gives a stopped process its policies. Its threads must have their CPUs. Its pages then move to their nodes on
     * another thread, so that the pause does not grow.
     */
    public static void restore(TracedProcess process, NumaLayout layout, PageRuns pages) {
        BitSet allowed = KernelText.numbers(
                ProcFs.status(process.pid(), "Mems_allowed_list").orElse(""));
        if (!HAS_SEVERAL_NODES || allowed.isEmpty()) {
            return;
        }
        IntUnaryOperator translation =
                layout.translation(tid -> process.has(tid) ? nodesOfThread(process, tid) : new BitSet(), allowed);
        long result = 0;
        for (NumaLayout.OfThread thread : layout.threads()) {
            NumaLayout.Policy policy = thread.policy();
            if (policy.mode() != 0) {
                SystemCalls calls = SystemCalls.in(process, thread.tid());
                result = Math.min(
                        result, calls.call(Nr.SET_MEMPOLICY, policy.mode(), maskOf(policy, translation), MASK_BITS));
            }
        }
        SystemCalls calls = SystemCalls.in(process, process.leader());
        for (NumaLayout.Range range : layout.ranges()) {
            NumaLayout.Policy policy = range.policy();
            if (policy.mode() != 0) {
                long bytes = range.end() - range.start();
                result = Math.min(
                        result,
                        calls.call(
                                Nr.MBIND,
                                range.start(),
                                bytes,
                                policy.mode(),
                                maskOf(policy, translation),
                                MASK_BITS,
                                0));
            }
        }
        if (result < 0) {
            LOG.warn(LogEvent.NODE_LIMITED, "process {} has lost a NUMA policy: {}", process.pid(), Errno.name((int)
                    -result));
        }
        ProcessId id = ProcessId.of(process.pid());
        Thread.ofPlatform().daemon().name("numa " + id.pid()).start(() -> place(id, layout, pages, translation));
    }

    /** The kernel itself maps relative nodes onto the allowed ones. */
    private static byte[] maskOf(NumaLayout.Policy policy, IntUnaryOperator translation) {
        BitSet nodes = new BitSet();
        BitSet.valueOf(policy.nodes()).stream()
                .map(node -> (policy.mode() & MPOL_F_RELATIVE_NODES) != 0 ? node : translation.applyAsInt(node))
                .forEach(nodes::set);
        return Arrays.copyOf(nodes.toByteArray(), MASK_BYTES);
    }

    /** A page stays where it is if processes share it, or if its node is full. */
    private static void place(ProcessId process, NumaLayout layout, PageRuns pages, IntUnaryOperator translation) {
        int[] next = new int[Byte.MAX_VALUE + 1];
        Arrays.setAll(next, translation);
        for (NumaLayout.Range range : layout.ranges()) {
            pages.intersect(PageRuns.of(new PageRun(range.start(), range.end()))).stream()
                    .flatMap(run -> LongStream.iterate(run.start(), at -> at < run.end(), at -> at + PAGE_BYTES)
                            .boxed())
                    .filter(page -> range.nodeAt(page) >= 0)
                    .gather(Gatherers.windowFixed(PAGES_PER_CALL))
                    .takeWhile(_ -> process.isAlive())
                    .forEach(batch -> RUNTIME.call(
                            Nr.MOVE_PAGES,
                            process.pid(),
                            batch.size(),
                            longs(batch.stream().mapToLong(page -> page).toArray()),
                            ints(batch.stream()
                                    .mapToInt(page -> next[range.nodeAt(page)])
                                    .toArray()),
                            struct(Integer.BYTES * batch.size()),
                            MPOL_MF_MOVE));
        }
    }
}
