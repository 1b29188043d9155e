package org.fulcrum.runtime.guest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Sets the order in which the kernel kills guests if memory runs out. The kernel adds oom_score_adj to a process's
 * share of the memory, in thousandths, and kills the process with the highest sum. So a fixed adjustment would only
 * select the largest guest. This class subtracts the share, and keeps each stage above the next.
 */
final class KillOrder {
    /** Time for which a guest counts as a newcomer, in nanoseconds. */
    static final long NEWCOMER_NANOS = 30_000_000_000L;

    /** Part of a guest's share that still counts, so that the largest guest of a stage goes first: 1/20. */
    private static final int SHARE_DIVISOR = 20;

    private static final int THOUSAND = 1000;

    /** Stages of a guest. The kernel kills the first stage first. */
    enum Stage {
        /** The body does not run yet. Its death only cancels the move. */
        ARRIVING(1000),
        NEWCOMER(950),
        SETTLED(900);

        private final int minSum;

        Stage(int minSum) {
            this.minSum = minSum;
        }
    }

    private KillOrder() {}

    /** Returns the value of oom_score_adj for a guest on a node with {@code totalBytes} of memory. */
    static int adjustment(Stage stage, long residentBytes, long totalBytes) {
        long share = Math.min(THOUSAND, THOUSAND * residentBytes / Math.max(1, totalBytes));

        return stage == Stage.ARRIVING ? stage.minSum : (int) Math.max(0, stage.minSum - share + share / SHARE_DIVISOR);
    }

    /** Sets the value of a process. Does nothing if the process has ended. */
    static void set(int pid, int adjustment) {
        try {
            Files.writeString(Path.of("/proc/" + pid + "/oom_score_adj"), Integer.toString(adjustment));
        } catch (IOException ended) {
            // The kernel cannot kill this process any more.
        }
    }
}
