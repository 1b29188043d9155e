package org.fulcrum.runtime.slurm.allocation;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGTERM;

import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.fulcrum.runtime.linux.proc.ProcFs;

/** Recognizes a job that handles its time limit itself. It may save its own state, which a later job expects. */
public final class OwnHandlers {
    /** These programs catch SIGTERM only to pass it on, or to clean up after themselves. */
    private static final Pattern LAUNCHER = Pattern.compile("mpi(run|exec).*|o?p?rte(run|d)?|hydra_.*|srun|slurm.*"
            + "|munged|sackd|pasta.*|fulcrum-.*|starter.*|appinit|squashfuse.*|timeout");

    private static final Pattern SIGNAL_OPTION = Pattern.compile("(?m)^#SBATCH\\b[^#\\n]*[ \\t]--signal[= \\t]");

    private OwnHandlers() {}

    /** Returns whether a batch script asks Slurm for a signal before its time limit. */
    public static boolean requestsSignal(String script) {
        return SIGNAL_OPTION.matcher(script).find();
    }

    /** Returns the name of a process that catches SIGTERM. A shell does so also for a trap on EXIT. */
    public static Optional<String> firstAmong(Set<Integer> pids) {
        return pids.stream()
                .sorted()
                .filter(pid -> (ProcFs.statusMask(pid, "SigCgt") & 1L << (SIGTERM - 1)) != 0)
                .flatMap(pid -> ProcFs.status(pid, "Name").stream())
                .filter(LAUNCHER.asMatchPredicate().negate())
                .findFirst();
    }
}
