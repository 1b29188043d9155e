package org.fulcrum.runtime.job.examination;

import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.family.Kinship;
import org.fulcrum.runtime.linux.agent.UserAgent;

/** Warns of properties that a process cannot have at a new home, if the job is likely to depend on them. */
public final class IdentityChecks {
    /** The JVM, psutil, and the packages ps and processx of R recognize a process by its pid and its start time. */
    private static final Pattern READS_START_TIMES =
            Pattern.compile(".*/(libjvm\\.so|_psutil_linux[^/]*\\.so|libs/ps\\.so|libs/processx\\.so)");

    /** Types of keys that programs store, such as tickets of Kerberos and tokens of AFS. */
    private static final Set<String> KEY_TYPES = Set.of("user", "big_key", "logon", "rxrpc", "encrypted", "trusted");

    private IdentityChecks() {}

    /** Warns of processes that may compare the start times of their children. Reads no file. */
    static void checkStartTimes(JobInventory inventory) {
        Set<Integer> parents = inventory.family().stream()
                .filter(Kinship::isAlive)
                .map(Kinship::parent)
                .collect(Collectors.toSet());
        for (int pid : inventory.filesByPid().keySet()) {
            if (parents.contains(inventory.pidInJob(pid))
                    && inventory.filesOf(pid).mapped().stream()
                            .anyMatch(file -> readsStartTimes(
                                    inventory.files().get(file.file()).innerPath()))) {
                inventory
                        .findings()
                        .warn(
                                Obstacle.START_TIME,
                                pid,
                                "its children get new start times; Java, psutil and processx then regard these"
                                        + " children as ended, and no longer signal them");
            }
        }
    }

    static boolean readsStartTimes(String library) {
        return READS_START_TIMES.matcher(library).matches();
    }

    /** Warns if the job's user has keys in the kernel. The kernel does not show which process uses them. */
    public static void checkKeys(UserAgent agent, JobFindings findings) {
        if (hasKeys(agent.read("/proc/keys"), agent.user().uid())) {
            findings.warn(
                    Obstacle.KEYS,
                    0,
                    "the user has keys in the kernel of this node, such as tickets of Kerberos; they stay behind");
        }
    }

    /** Reads lines such as {@code 009a2028 I--Q--- 1 perm 3f010000 1000 1000 user krb_ccache:primary: 12}. */
    static boolean hasKeys(String keys, int uid) {
        return keys.lines()
                .map(line -> line.split("\\s+", -1))
                .anyMatch(words -> words.length > 8
                        && !words[1].matches(".*[RDNi].*")
                        && !words[3].equals("expd")
                        && words[5].equals(Integer.toString(uid))
                        && KEY_TYPES.contains(words[7])
                        && !words[8].equals("invocation_id:")); // systemd gives this key to each service
    }
}
