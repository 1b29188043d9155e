package org.fulcrum.runtime.job.family;

import static org.fulcrum.runtime.abi.FileControl.KCMP_FILES;
import static org.fulcrum.runtime.abi.FileControl.KCMP_FS;
import static org.fulcrum.runtime.abi.FileControl.KCMP_VM;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.JobScope;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.proc.Privileges;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.JobUser;

/** Checks the rights and the restrictions of a job's processes. A move must never free a process from any. */
public final class MemberChecks {
    private static final List<String> LINKS = List.of(
            "root", "ns/mnt", "ns/user", "ns/net", "ns/ipc", "ns/uts", "ns/pid", "ns/pid_for_children", "ns/time");

    /** The links in /proc/PID in which a container may differ from its job. */
    private static final List<String> OWN_LINKS =
            List.of("root", "ns/mnt", "ns/user", "ns/ipc", "ns/pid", "ns/pid_for_children");

    private static final List<String> RESTRICTIONS = List.of("Seccomp", "Seccomp_filters");
    private static final Pattern UNCONFINED =
            Pattern.compile("unconfined|.* \\(unconfined\\)|[^: ]+:[^: ]+:unconfined_(\\w+_)?t(:\\S*)?");
    public static final String REMEDY = "; move the processes one by one";

    private MemberChecks() {}

    /** Returns the real user and the groups of a process. */
    public static JobUser userOf(int pid) throws IOException {
        String status = status(pid);
        return new JobUser(
                numbers(status, "Uid").getFirst(), numbers(status, "Gid").getFirst(), numbers(status, "Groups"));
    }

    public static String status(int pid) throws IOException {
        return new String(ProcFs.bytes(pid, "status"), StandardCharsets.ISO_8859_1);
    }

    /** Returns the numbers in a line of /proc/PID/status. */
    public static List<Integer> numbers(String status, String key) {
        return Arrays.stream(KernelText.value(status, key + ":")
                        .orElse("")
                        .replace('\t', ' ')
                        .split(" "))
                .filter(word -> !word.isEmpty())
                .map(Integer::parseUnsignedInt)
                .toList();
    }

    /** Reads a label of AppArmor, which ends with its mode, or of SELinux, in which only the type confines. */
    public static boolean isUnconfined(String label) {
        return UNCONFINED.matcher(label.replace('\0', ' ').strip()).matches();
    }

    /** {@code firstOfContainer} is the scope's model of the mounts for a process outside all containers. */
    public static void check(int pid, int firstOfContainer, JobScope scope, JobFindings findings) throws IOException {
        JobUser user = scope.user();
        checkConfinement(pid, scope, findings);
        boolean hasOtherRights = Privileges.exceedOwner(pid, user.uid());
        for (int tid : ProcFs.threads(pid)) {
            String status = status(tid);
            hasOtherRights |= !numbers(status, "Uid").equals(Collections.nCopies(4, user.uid()))
                    || !numbers(status, "Gid").equals(Collections.nCopies(4, user.gid()))
                    || !numbers(status, "Groups").equals(user.groups());
            if (Kernel.call(Nr.KCMP, pid, tid, KCMP_FILES, 0) > 0 || Kernel.call(Nr.KCMP, pid, tid, KCMP_FS, 0) > 0) {
                findings.block(Obstacle.PROCESS, pid, "a thread has descriptors or a directory of its own" + REMEDY);
            }
        }
        if (hasOtherRights) {
            findings.block(Obstacle.CONFINED, pid, "its rights differ from those of the job's user; wait for its end");
        }
        for (String link : LINKS) {
            if (!FileStatus.isSameFile(link, pid, OWN_LINKS.contains(link) ? firstOfContainer : scope.model())) {
                findings.block(
                        ObstacleKind.NAMESPACE,
                        pid,
                        "the target node cannot rebuild its root directory or its namespaces" + REMEDY);
            }
        }
        int parent = ProcFs.parent(pid).orElse(0);
        if (IntStream.of(KCMP_VM, KCMP_FILES, KCMP_FS)
                .anyMatch(part -> Kernel.call(Nr.KCMP, pid, parent, part, 0) == 0)) {
            findings.block(Obstacle.BUSY, pid, "it shares its memory or descriptors with its parent; try again");
        }
    }

    /**
     * Checks only seccomp filters and security labels. A new home replaces Apptainer's helpers, whatever their rights.
     */
    public static void checkConfinement(int pid, JobScope scope, JobFindings findings) throws IOException {
        String model = status(scope.model());
        for (int tid : ProcFs.threads(pid)) {
            String status = ProcFs.text(tid, "status").orElse(model); // a server ends its idle threads
            if (RESTRICTIONS.stream()
                    .anyMatch(key -> !numbers(status, key).equals(List.of(0))
                            && !numbers(status, key).equals(numbers(model, key)))) {
                findings.block(
                        ObstacleKind.SECCOMP,
                        pid,
                        "the target node cannot apply its seccomp filter; " + ObstacleKind.SECCOMP.remedy());
            }
        }
        String label = ProcFs.text(pid, "attr/current").orElse("");
        if (!isUnconfined(label)
                && !label.equals(ProcFs.text(scope.model(), "attr/current").orElse(""))) {
            findings.block(
                    Obstacle.CONFINED, pid, "the target node cannot apply its label of SELinux or AppArmor" + REMEDY);
        }
    }
}
