package org.fulcrum.runtime.slurm.allocation;

import static org.fulcrum.runtime.abi.FileControl.SEEK_END;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.UncachedFile;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.JobStreams;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;

/** Finds out who else writes to the output of a protected job: Slurm, the proxy, or other jobs. */
public final class SlurmOutput {

    private static final int TAIL_BYTES = 1_024;
    private static final Pattern ID_OF_TASK = Pattern.compile("%[0-9]*[ajJ]");
    private static final Pattern NUMBER = Pattern.compile("0*([0-9]+)");

    /** The line may follow an incomplete line of the job. Later releases of Slurm begin it with the time. */
    private static final Pattern LAST_LINE =
            Pattern.compile("(?:slurmstepd[^ :]*: |\\[[0-9T:.-]+] error: |fulcrum: )[^\\n]*\\n\\z");

    private SlurmOutput() {}

    private static String pathOf(BatchProxy proxy, int stream) {
        return FileCalls.link(RUNTIME, "/proc/" + proxy.pid() + "/fd/" + stream);
    }

    static String errorFile(BatchProxy proxy) {
        String path = pathOf(proxy, 2);
        return path.startsWith("/") && !path.endsWith(" (deleted)") ? path : "";
    }

    static boolean hasSeparateErrors(BatchProxy proxy) {
        return !pathOf(proxy, 2).equals(pathOf(proxy, 1)) && !pathOf(proxy, 2).startsWith("/dev/");
    }

    private static boolean isOfOneJob(BatchProxy proxy, String path) {
        return isOfOneJob(
                FileCalls.name(path),
                proxy.job().id(),
                proxy.variable("SLURM_ARRAY_JOB_ID"),
                proxy.variable("SLURM_ARRAY_TASK_ID"));
    }

    /**
     * Returns the outputs that all tasks of an array write. The rollback of one task must not cut the lines of the
     * others.
     */
    static Set<String> ofWholeArray(BatchProxy proxy) throws IOException {
        Set<String> paths = new TreeSet<>();
        for (int stream = 1;
                stream <= 2 && !proxy.variable("SLURM_ARRAY_TASK_COUNT").matches("1?");
                stream++) {
            String path = pathOf(proxy, stream);
            if (path.startsWith("/")
                    && !path.equals("/dev/null")
                    && !isOfOneJob(proxy, path)
                    && SlurmController.INSTALLED.job(proxy.job().id()).stream()
                            .map(SlurmJob::streams)
                            .map(stream == 1 ? JobStreams::outputOrDefault : JobStreams::errorOrOutput)
                            .noneMatch(ID_OF_TASK.asPredicate())) {
                paths.add(path);
            }
        }
        return paths;
    }

    /** Returns whether a path is an output of a proxy, and no other job has written the last line before an offset. */
    public static boolean hasNoOtherWriter(BatchProxy proxy, UserAgent agent, String path, long end) {
        return (pathOf(proxy, 1).equals(path) || pathOf(proxy, 2).equals(path))
                && (isOfOneJob(proxy, path) || endsWithLineOfSlurm(tail(agent, path, end)));
    }

    /**
     * Returns whether Slurm has made a name from {@code %j}, or from {@code %A} and {@code %a}. The ids of the array
     * may be empty.
     */
    public static boolean isOfOneJob(String name, String slurmId, String arrayId, String taskId) {
        List<String> numbers = new ArrayList<>(
                NUMBER.matcher(name).results().map(number -> number.group(1)).toList());
        // The last task of an array has the id of the array.
        return numbers.contains(slurmId) && !slurmId.equals(arrayId)
                || numbers.remove(arrayId) && numbers.contains(taskId);
    }

    /** Returns whether Slurm or the proxy has written the last line of a text. */
    public static boolean endsWithLineOfSlurm(String text) {
        return LAST_LINE.matcher(text).find();
    }

    private static String tail(UserAgent agent, String path, long end) {
        try (UncachedFile file = UncachedFile.open(agent, path, 0)) {
            int fd = file.fd();
            ByteBuffer bytes = struct(TAIL_BYTES);
            long size = Math.clamp(agent.call(Nr.LSEEK, fd, 0, SEEK_END), 0, Math.max(0, end));
            long got = agent.call(Nr.PREAD64, fd, bytes, Math.min(size, TAIL_BYTES), Math.max(0, size - TAIL_BYTES));
            return new String(head(bytes, (int) Math.max(0, got)), StandardCharsets.ISO_8859_1);
        }
    }
}
