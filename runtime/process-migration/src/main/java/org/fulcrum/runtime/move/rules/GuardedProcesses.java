package org.fulcrum.runtime.move.rules;

import java.util.Optional;
import org.fulcrum.runtime.linux.proc.ProcFs;

/** Recognizes what the protection of a job adds to its processes. Thread-safe. */
final class GuardedProcesses {
    private GuardedProcesses() {}

    /** Returns whether a process is below a keeper, and has no further seccomp filter. Only root can start a keeper. */
    static boolean hasOnlyFilterOfKeeper(int pid) {
        Optional<String> filters = ProcFs.status(pid, "Seccomp_filters");
        return ProcFs.withAncestors(pid).stream()
                .anyMatch(ancestor -> hasName(ancestor, "fulcrum-keeper")
                        && ProcFs.realId(ancestor, "Uid").equals(Optional.of(0))
                        && ProcFs.status(ancestor, "Seccomp_filters").equals(filters));
    }

    /** Also returns true if the tracing or the process has just ended. A guard ends its tracing before each freeze. */
    static boolean isTracedByGuard(int pid) {
        return ProcFs.status(pid, "TracerPid")
                .map(Integer::parseInt)
                .filter(tracer -> tracer != 0 && !hasName(tracer, "fulcrum-guard"))
                .isEmpty();
    }

    private static boolean hasName(int pid, String name) {
        return ProcFs.status(pid, "Name").equals(Optional.of(name));
    }
}
