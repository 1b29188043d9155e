package org.fulcrum.runtime.cli.doctor;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;

/**
 * Checks whether a runtime may trace programs and create namespaces, and lists what is missing without root.
 *
 * @param sysctls the directory {@code /proc/sys}
 */
record RightsCheck(Path sysctls, Consumer<Diagnosis> results) {
    /** The capabilities that a runtime of root needs for the programs of other users, with their bits. */
    private static final Map<String, Integer> CAPABILITIES = Map.of(
            "CAP_CHOWN",
            0,
            "CAP_DAC_OVERRIDE",
            1,
            "CAP_KILL",
            5,
            "CAP_SETGID",
            6,
            "CAP_SETUID",
            7,
            "CAP_SYS_PTRACE",
            19);

    static final String CAPABILITIES_FIX = "add them to CapabilityBoundingSet= of the service, or to the container";

    private static final String YAMA = "kernel.yama.ptrace_scope";

    static boolean isRoot(int pid) {
        return ProcFs.realId(pid, "Uid").orElse(0) == 0;
    }

    /** Checks a runtime, or a process that has the rights that the runtime would have. */
    void run(int pid) {
        boolean root = isRoot(pid);
        checkSysctls(root);
        if (root) {
            checkCapabilities(ProcFs.statusMask(pid, "CapEff"));
        } else {
            Stream.of(
                            "the node manages and hosts only programs of its own user, and no guests of other sites",
                            "the daemon cannot raise its priority, so moves take longer on a crowded node",
                            "a program that is away does not see changes to deleted or foreign files that it maps",
                            "shared anonymous memory moves with its unused pages, and only up to 256 MiB per mapping")
                    .forEach(text -> results.accept(
                            Level.NOTE.of("without-root", text, "if you need this, let root run the node")));
        }
    }

    /** Returns the sorted names of the capabilities whose bits are not in a mask. */
    static List<String> missingCapabilities(Map<String, Integer> needed, long mask) {
        return needed.entrySet().stream()
                .filter(entry -> (mask & 1L << entry.getValue()) == 0)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private void checkCapabilities(long mask) {
        List<String> missing = missingCapabilities(CAPABILITIES, mask);
        results.accept(
                missing.isEmpty()
                        ? Diagnosis.ok("permissions", "the daemon has the capabilities for the programs of all users")
                        : Level.ERROR.of(
                                "permissions", "the daemon lacks " + String.join(", ", missing), CAPABILITIES_FIX));
    }

    void checkSysctls(boolean root) {
        String noNamespaces = "the daemon cannot use user namespaces";
        reject("user.max_user_namespaces", "0", "15000", Level.ERROR, noNamespaces);
        reject(YAMA, "3", "0", Level.ERROR, "no program can move, and only a reboot lowers this value");
        if (!root) {
            reject(YAMA, "2", "0", Level.ERROR, "only root can move programs");
            reject(
                    YAMA,
                    "1",
                    "0",
                    Level.WARNING,
                    "programs of `fulcrum run` move, but their children and adopted programs cannot");
            reject("kernel.unprivileged_userns_clone", "0", "1", Level.ERROR, noNamespaces);
            reject(
                    "kernel.apparmor_restrict_unprivileged_userns",
                    "1",
                    "0",
                    Level.WARNING,
                    noNamespaces + ", unless an AppArmor profile allows this");
        }
    }

    private void reject(String name, String bad, String good, Level level, String effect) {
        if (KernelFiles.read(sysctls.resolve(name.replace('.', '/'))).strip().equals(bad)) {
            results.accept(level.of(
                    "permissions",
                    name + " is " + bad + ": " + effect,
                    "as root, add " + name + "=" + good
                            + " to /etc/sysctl.d/90-fulcrum.conf, and run `sysctl --system`"));
        }
    }
}
