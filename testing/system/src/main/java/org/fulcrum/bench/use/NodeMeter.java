package org.fulcrum.bench.use;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/** Reads the processor time of one node of a lab with limits. Used by one thread at a time. */
public final class NodeMeter {
    private static final Pattern CALL_THREAD = Pattern.compile("(calls|deputy|read-ahead) .*\\s");

    private final Path counter;
    private final int runtimePid;

    /** Threads that have ended keep their last values. */
    private final Map<Integer, Long> callNanosByThread = new HashMap<>();

    /** Finds the node's control group, which must be one of version 2. */
    public NodeMeter(String lab, String node, int runtimePid) throws IOException {
        this.runtimePid = runtimePid;
        String name = "fulcrum-" + lab + "-" + node + "/cpu.stat";
        counter = Stream.of("/sys/fs/cgroup/", "/sys/fs/cgroup/unified/")
                .map(root -> Path.of(root + name))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(
                        () -> new IOException("this bench requires cgroup v2; mount it at /sys/fs/cgroup/unified"));
    }

    NodeTimes read() {
        for (int tid : ProcFs.threads(runtimePid)) {
            if (callNanosByThread.containsKey(tid)
                    || CALL_THREAD
                            .matcher(ProcFs.text(runtimePid, "task/" + tid + "/comm")
                                    .orElse(""))
                            .matches()) {
                ProcFs.text(runtimePid, "task/" + tid + "/schedstat")
                        .ifPresent(line -> callNanosByThread.put(tid, Long.valueOf(line.split(" ", 2)[0])));
            }
        }
        double calls =
                callNanosByThread.values().stream().mapToLong(Long::longValue).sum() / 1e9;
        double runtime = (double) ProcFs.cpuTicks(runtimePid) / ProcFs.TICKS_PER_SECOND;
        double all = KernelText.field(KernelFiles.read(counter), "usage_usec").orElseThrow() / 1e6;
        return new NodeTimes(all - runtime, calls, runtime - calls);
    }
}
