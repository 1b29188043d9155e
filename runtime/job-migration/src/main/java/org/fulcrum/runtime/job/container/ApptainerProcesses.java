package org.fulcrum.runtime.job.container;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.ProcFs;

/**
 * Recognizes the processes that Apptainer keeps beside a container: its starter, and the FUSE servers below that
 * starter. Their memory does not migrate. The replacements at a new home count too. Thread-safe.
 */
public final class ApptainerProcesses {
    /** The name of a starter's replacement (native-btl/keeper/starter.c). */
    private static final String REPLACEMENT = "fulcrum-starter";

    private static final Pattern PROGRAM = Pattern.compile(".*/apptainer/bin/starter(-suid)?( \\(deleted\\))?");

    private ApptainerProcesses() {}

    /** Returns whether a process is a starter. While a container starts, the children of its starter look the same. */
    public static boolean isStarter(int pid) {
        String name = nameOf(pid);
        return name.equals(REPLACEMENT) && isReplacement(pid)
                || name.startsWith("starter")
                        && ProcFs.executable(pid)
                                .filter(PROGRAM.asMatchPredicate())
                                .isPresent();
    }

    /** Returns whether a process replaces a starter. With a link, a user could give any setuid program its name. */
    public static boolean isReplacement(int pid) {
        return nameOf(pid).equals(REPLACEMENT)
                && ProcFs.executable(pid)
                        .filter(path -> path.contains("fulcrum-keeper"))
                        .isPresent();
    }

    static String nameOf(int pid) {
        return ProcFs.text(pid, "comm").orElse("").strip();
    }

    /**
     * Returns whether a process is a server. It must never be frozen, because the capture of its container reads
     * through it.
     */
    public static boolean isServer(int pid) {
        int parent = ProcFs.parent(pid).orElse(0);
        try {
            return isStarter(parent) && !isStarter(pid) && FileStatus.isSameFile("ns/mnt", pid, parent);
        } catch (IOException ended) {
            return false;
        }
    }

    /** Returns whether a process is a starter or a server. */
    public static boolean isHelper(int pid) {
        return isStarter(pid) || isServer(pid);
    }

    /** Returns the servers below the starters among some processes. */
    public static List<ProcessId> serversOf(List<ProcessId> processes) {
        return processes.stream()
                .filter(process -> isStarter(process.pid()) && process.isAlive())
                .flatMap(starter -> ProcFs.children(starter.pid()).stream())
                .filter(ApptainerProcesses::isServer)
                .map(ProcessId::of)
                .toList();
    }
}
