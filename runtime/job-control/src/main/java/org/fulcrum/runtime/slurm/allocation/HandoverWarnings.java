package org.fulcrum.runtime.slurm.allocation;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Scheduling;
import org.fulcrum.runtime.slurm.BatchProxy;

/** Finds what a job of Slurm may notice in its new allocation. */
public final class HandoverWarnings {
    private static final Pattern SRUN = outsideComments("srun");
    private static final Pattern NODE_NAMES =
            outsideComments("SLURM_NODELIST|SLURM_JOB_NODELIST|SLURMD_NODENAME|mpirun|mpiexec");

    private HandoverWarnings() {}

    /** Only a line feed begins a line, and no test looks back further than one character. So a search is linear. */
    private static Pattern outsideComments(String words) {
        return Pattern.compile("(?md)^[^#\\n]*(?<!\\w)(" + words + ")(?!\\w)");
    }

    /** Returns the warnings about the text of a batch script. */
    public static List<String> ofScript(String script) {
        return NODE_NAMES
                .matcher(script)
                .results()
                .limit(1)
                .map(found -> "the script contains " + found.group(1)
                        + ", but Slurm's variables will still name the old node")
                .toList();
    }

    /** Returns whether a batch script mentions {@code srun} outside of comments. */
    public static boolean containsSrun(String script) {
        return SRUN.matcher(script).find();
    }

    /** Returns a warning if a thread uses only some of the job's processors. */
    static List<String> ofBindings(BatchProxy proxy) {
        byte[] all = Scheduling.processorsOf(proxy.pid());
        boolean hasBoundThread = proxy.followers().stream()
                .flatMap(pid -> ProcFs.threads(pid).stream())
                .map(Scheduling::processorsOf)
                .anyMatch(own -> own.length > 0 && !Arrays.equals(own, all));
        return hasBoundThread
                ? List.of("threads are bound to single CPUs, and will use all CPUs of the new allocation")
                : List.of();
    }
}
