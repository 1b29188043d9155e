package org.fulcrum.bench;

import java.io.IOException;
import java.util.Optional;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.runtime.linux.proc.ProcFs;

/** The memory and the processor time that the runtime of a lab node uses. */
final class RuntimeUsage {
    private static final long WARM_UP_NANOS = 180_000_000_000L;

    private final int pid;

    /** Finds the runtime, which is the java process among the children of the node's first process. */
    RuntimeUsage(Lab lab, String node) throws IOException {
        pid = ProcFs.children((int) LabNode.initPid(lab, node)).stream()
                .filter(child -> ProcFs.text(child, "comm").equals(Optional.of("java\n")))
                .findFirst()
                .orElseThrow(() -> new IOException("no runtime on " + node));
    }

    /**
     * Waits until all runtimes of a lab have finished their warm-up, which would affect results. Waits at most 60 s.
     */
    static void awaitWarmUp(Lab lab) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        for (String node : lab.nodes()) {
            while (NodeRuntime.logLines(lab, node).stream().noneMatch(line -> line.contains("warm-up"))
                    && System.nanoTime() - startNanos < WARM_UP_NANOS) {
                Thread.sleep(100);
            }
        }
    }

    int pid() {
        return pid;
    }

    double cpuSeconds() throws IOException {
        return Probe.cpuSeconds(pid);
    }

    /** The use of the processor since a moment. */
    final class Period {
        private final double startSeconds = cpuSeconds();
        private final long startNanos = System.nanoTime();

        private Period() throws IOException {}

        double percentOfCore() throws IOException {
            return 100 * (cpuSeconds() - startSeconds) / ((System.nanoTime() - startNanos) / 1e9);
        }
    }

    Period fromNow() throws IOException {
        return new Period();
    }

    double residentBytes() {
        return Double.parseDouble(ProcFs.status(pid, "VmRSS").orElseThrow().replaceAll("[^0-9]", "")) * 1024;
    }
}
