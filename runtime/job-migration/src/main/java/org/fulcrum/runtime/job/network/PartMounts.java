package org.fulcrum.runtime.job.network;

import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_EXCL;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.ProcessFlags.MNT_DETACH;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_BIND;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NODEV;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NOSUID;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_REC;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_SLAVE;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.sys.KernelFiles;

/**
 * The files that a part sees instead of those of its node. All are on a file system in memory that only the part has.
 *
 * @param directory where the part sees that file system; the same on all nodes
 * @param shell the program {@code fulcrum-part}
 */
public record PartMounts(Path directory, Path shell) {
    private static final List<String> SHELLS = List.of("ssh", "rsh");

    /** An adapter with RDMA holds state that cannot move. Without these directories, MPI uses TCP. */
    private static final List<String> HIDDEN =
            List.of("/dev/infiniband", "/sys/class/infiniband", "/sys/class/infiniband_verbs", "/sys/class/cxi");

    private static final String RESOLVERS = "/etc/resolv.conf";

    private static final int PART_BYTES = 32 << 10;

    /** Returns whether this node has RDMA adapters that a part would not see. A driver alone creates no entry. */
    public static boolean hidesAdapters() {
        return HIDDEN.stream()
                .filter(path -> path.startsWith("/sys/"))
                .flatMap(path -> Stream.ofNullable(new File(path).listFiles(File::isDirectory)))
                .anyMatch(adapters -> adapters.length > 0);
    }

    /** Returns the variables with which programs find the parts. */
    public List<String> variables(Job job) {
        return List.of(
                "FULCRUM_PART_TOOLS=" + directory,
                "FULCRUM_NODES=" + job.parts().stream().map(Part::hostName).collect(Collectors.joining(",")));
    }

    /** Returns the variables with which MPI uses the remote shell. They replace the user's own values. */
    public List<String> mpiVariables() {
        String ssh = directory + "/bin/ssh";
        String hosts = directory + "/hostfile";
        return List.of(
                "OMPI_MCA_plm_rsh_agent=" + ssh,
                "OMPI_MCA_orte_default_hostfile=" + hosts,
                "PRTE_MCA_plm_ssh_agent=" + ssh,
                "PRTE_MCA_prte_default_hostfile=" + hosts,
                "HYDRA_LAUNCHER=ssh",
                "HYDRA_LAUNCHER_EXEC=" + ssh,
                "HYDRA_HOST_FILE=" + directory + "/machinefile");
    }

    /** The caretaker must have its new namespaces already. */
    void create(Agent caretaker, Job job, BatchSystem batchSystem) throws IOException {
        Files.createDirectories(directory);
        caretaker.require("separating the part's mounts", Nr.MOUNT, 0, "/", 0, MS_REC | MS_SLAVE);
        caretaker.call(Nr.UMASK, 0);
        mount(caretaker, "tmpfs", directory.toString(), "mode=755,size=4m");
        Stream.of("bin", "real", "sys")
                .forEach(name -> caretaker.require("creating a directory of the part", Nr.MKDIR, pathOf(name), 0755));
        write(caretaker, "fulcrum-part", 0755, Files.readString(shell, StandardCharsets.ISO_8859_1));
        String names = lines(
                job,
                part -> part.address() + " "
                        + Stream.of(part.hostName(), part.hostName().split("\\.", 2)[0], part.name())
                                .distinct()
                                .collect(Collectors.joining(" ")));
        write(caretaker, "parts", 0644, names);
        write(caretaker, "hostfile", 0644, lines(job, part -> part.hostName() + " slots=" + part.processors()));
        write(caretaker, "machinefile", 0644, lines(job, part -> part.hostName() + ":" + part.processors()));
        write(caretaker, "hosts", 0644, names + KernelFiles.read(Path.of("/etc/hosts")));
        bind(caretaker, pathOf("hosts"), "/etc/hosts");
        NetworkExit.forwardedResolvers(KernelFiles.read(Path.of(RESOLVERS))).ifPresent(text -> {
            write(caretaker, "resolv.conf", 0644, text);
            bind(caretaker, pathOf("resolv.conf"), RESOLVERS);
        });
        SHELLS.forEach(name -> keepRealShell(caretaker, name));
        SHELLS.forEach(name -> replaceShell(caretaker, name));
        batchSystem.tools().ifPresent(tools -> addTools(caretaker, tools));
        showOwnDevices(caretaker);
    }

    private static String lines(Job job, Function<Part, String> line) {
        return job.parts().stream().map(part -> line.apply(part) + "\n").collect(Collectors.joining());
    }

    /** Must precede all replacements, because rsh may be a link to ssh. */
    private void keepRealShell(Agent caretaker, String name) {
        if (Files.isRegularFile(Path.of("/usr/bin", name))) {
            write(caretaker, "real/" + name, 0755, "");
            bind(caretaker, "/usr/bin/" + name, pathOf("real/" + name));
        }
    }

    /** Scripts and sites also name the real programs by their paths. A link keeps leading to its target. */
    private void replaceShell(Agent caretaker, String name) {
        String real = "/usr/bin/" + name;
        writeWrapper(caretaker, name, "fulcrum-part");
        if (Files.isRegularFile(Path.of(real), LinkOption.NOFOLLOW_LINKS)) {
            bind(caretaker, pathOf("bin/" + name), real);
        }
    }

    /** A new /sys would hide the mounts below the old one. So only its network devices replace those of the node. */
    private void showOwnDevices(Agent caretaker) {
        mount(caretaker, "sysfs", pathOf("sys"), "");
        Stream.of("/class/net", "/devices/virtual/net")
                .forEach(path -> bind(caretaker, pathOf("sys") + path, "/sys" + path));
        caretaker.call(Nr.UMOUNT2, pathOf("sys"), MNT_DETACH);
        HIDDEN.stream()
                .filter(path -> caretaker.call(Nr.ACCESS, path, 0) == 0)
                .forEach(path -> mount(caretaker, "tmpfs", path, "mode=755,size=4k"));
    }

    private String pathOf(String name) {
        return directory + "/" + name;
    }

    private static void mount(Agent caretaker, String type, String point, String options) {
        caretaker.require(
                "mounting " + point + " for a part", Nr.MOUNT, type, point, type, MS_NOSUID | MS_NODEV, options);
    }

    private static void bind(Agent caretaker, String source, String point) {
        caretaker.require("mounting " + point + " for a part", Nr.MOUNT, source, point, 0, MS_BIND);
    }

    private void write(Agent caretaker, String name, int mode, String bytes) {
        String action = "writing " + pathOf(name);
        int fd = caretaker.require(action, Nr.OPEN, pathOf(name), O_WRONLY | O_CREAT | O_EXCL, mode);
        for (int done = 0; done < bytes.length(); ) {
            String part = bytes.substring(done, Math.min(bytes.length(), done + PART_BYTES));
            done += caretaker.require(action, Nr.WRITE, fd, part, part.length());
        }
        caretaker.call(Nr.CLOSE, fd);
    }

    private void writeWrapper(Agent caretaker, String name, String program) {
        write(caretaker, "bin/" + name, 0755, "#!/bin/sh\nexec '" + pathOf(program) + "' " + name + " \"$@\"\n");
    }

    /** A real program may find its libraries beside its own directory. */
    private void addTools(Agent caretaker, BatchSystem.Tools tools) {
        tools.files().forEach((name, bytes) -> write(caretaker, name, 0755, bytes));
        caretaker.require("creating a directory of the part", Nr.MKDIR, pathOf("real/bin"), 0755);
        tools.replaced().forEach((name, program) -> {
            caretaker.call(Nr.SYMLINK, program.resolveSibling("../lib").toString(), pathOf("real/lib"));
            writeWrapper(caretaker, name, tools.client());
            write(caretaker, "real/bin/" + name, 0755, "");
            bind(caretaker, program.toString(), pathOf("real/bin/" + name));
            bind(caretaker, pathOf("bin/" + name), program.toString());
        });
    }
}
