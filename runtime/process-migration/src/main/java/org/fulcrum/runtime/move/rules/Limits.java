package org.fulcrum.runtime.move.rules;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.linux.deputy.DescriptorNumbers;
import org.fulcrum.runtime.linux.pages.PageScan;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.state.RuntimeLimits;
import org.fulcrum.runtime.platform.Vma;

/** The limits of a node and of a program that moves (docs/reference/limits.md). Thread-safe. */
public final class Limits {
    /** Max number of guests of a node. */
    static final int MAX_GUESTS = 2_048;

    /** Max number of a home node's processes that are away. */
    static final int MAX_AWAY = 2_048;

    /** Max number of threads of a program that leaves home. Away, the number can grow to about twice as many. */
    static final int MAX_THREADS = 8_000;

    static final int MAX_MAPPINGS = 250_000;

    /** Max number of separate ranges of changed pages. */
    static final long MAX_PAGE_RUNS = 32_000_000;

    /** Mappings that a move adds to a process. */
    private static final int SPARE_MAPPINGS = 16;

    /** Descriptors of the runtime for one program, besides one per thread. */
    private static final int DESCRIPTORS_PER_PROGRAM = 32;

    private Limits() {}

    /**
     * Returns a blocker for each limit that a process at home exceeds.
     *
     * @param bytes memory that a move would transfer
     */
    static List<Reason> ofProcess(int pid, List<Vma> mappings, long bytes) {
        int threads = ProcFs.status(pid, "Threads").map(Integer::parseInt).orElse(1);
        // Only a very large process can have too many ranges, and the search takes time.
        long runs = bytes / PAGE_BYTES > MAX_PAGE_RUNS
                ? PageScan.changedPages(pid, mappings, Map.of()).count()
                : 0;
        List<Reason> reasons = ofSizes(threads, mappings.size(), RuntimeLimits.maxMappings(), runs);
        if (reasons.isEmpty() && !DescriptorNumbers.suffice(pid, threads)) {
            return List.of(Finding.TOO_LARGE.blocker("the process needs a free descriptor for each of its " + threads
                    + " threads while it is away; start it with a higher `ulimit -Hn`"));
        }
        if (reasons.isEmpty() && !RuntimeLimits.canOpen(threads + DESCRIPTORS_PER_PROGRAM)) {
            return List.of(Finding.HOME_FULL.blocker(lacksDescriptors("the home node")));
        }
        return reasons;
    }

    /**
     * Returns a blocker for each size that is above its limit.
     *
     * @param kernelMaxMappings the value of vm.max_map_count
     */
    static List<Reason> ofSizes(int threads, int mappings, long kernelMaxMappings, long pageRuns) {
        return Stream.of(
                        exceeded(threads, MAX_THREADS, "threads"),
                        exceeded(mappings, Math.min(MAX_MAPPINGS, kernelMaxMappings - SPARE_MAPPINGS), "mappings"),
                        exceeded(pageRuns, MAX_PAGE_RUNS, "separate ranges of pages"))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<Reason> exceeded(long count, long max, String things) {
        return count <= max
                ? Optional.empty()
                : Optional.of(Finding.TOO_LARGE.blocker(String.format(
                        Locale.ROOT, "the process has %,d %s; at most %,d can move", count, things, max)));
    }

    /** Returns the blocker for one more process that leaves home, while {@code away} others are away. */
    public static Optional<Reason> ofHome(String node, long away) {
        return away < MAX_AWAY
                ? Optional.empty()
                : Optional.of(Finding.HOME_FULL.blocker(
                        String.format(Locale.ROOT, "%,d programs of %s are away, which is the limit", away, node)));
    }

    /** Returns the blocker for one more guest of this node, which has or expects {@code guests} others. */
    static Optional<Reason> ofHost(String node, int guests) {
        if (guests >= MAX_GUESTS) {
            return Optional.of(Finding.HOST_FULL.blocker(
                    String.format(Locale.ROOT, "%s has %,d guests, which is the limit", node, guests)));
        }
        return RuntimeLimits.canOpen(DESCRIPTORS_PER_PROGRAM)
                ? Optional.empty()
                : Optional.of(Finding.HOST_FULL.blocker(lacksDescriptors(node)));
    }

    private static String lacksDescriptors(String node) {
        return String.format(
                Locale.ROOT,
                "the daemon of %s is near its limit of %,d descriptors; raise LimitNOFILE of its service",
                node,
                RuntimeLimits.maxDescriptors());
    }
}
