package org.fulcrum.runtime.home;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.fulcrum.runtime.linux.deputy.Mirrors;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.platform.ProcSelfFiles;

/**
 * The directory /proc as a deputy sees it. A program in a PID namespace may have the /proc of this namespace, or that
 * of the node.
 *
 * @param isOfNode whether the program sees the node's /proc
 * @param pid the number under which the program appears there
 */
record ProcView(boolean isOfNode, int pid) {
    /** Returns the view of a deputy. */
    static ProcView of(Mirrors mirrors) {
        int localPid = mirrors.pid();
        return mirrors.isNested() && !device("/proc/" + localPid + "/root/proc").equals(device("/proc"))
                ? new ProcView(false, PidNamespace.innerId(localPid))
                : new ProcView(true, localPid);
    }

    private static Object device(String path) {
        try {
            return Files.getAttribute(Path.of(path), "unix:dev");
        } catch (IOException missing) {
            return "";
        }
    }

    /** Returns whether the name of an entry in the program's list of threads belongs to a mirror. */
    boolean isMirror(int name, Mirrors mirrors) {
        return mirrors.of(programId(name, mirrors)) != null;
    }

    private int programId(int name, Mirrors mirrors) {
        return isOfNode && mirrors.isNested() ? PidNamespace.innerId(name) : name;
    }

    /** Returns the path of a file that describes the deputy, with the id of the thread that the host knows. */
    String forHost(String path, Mirrors mirrors) {
        int name = ProcSelfFiles.tid(path);
        return name == 0 ? path : path.replace("/task/" + name + "/", "/task/" + programId(name, mirrors) + "/");
    }
}
