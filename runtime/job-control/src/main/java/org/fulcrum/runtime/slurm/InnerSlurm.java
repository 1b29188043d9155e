package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.ChildProcesses;

/**
 * Describes the Slurm that a job with a job network runs for its own steps (docs/engineers/parts.md). The scripts among
 * the {@link #tools} read the variables.
 *
 * @param release the release of Slurm, such as 2205
 * @param path the directories with Slurm's programs
 */
public record InnerSlurm(SlurmSettings site, int release, String path) {
    /** The scratch directory in which the daemons have their files, so that these move with the part. */
    public static final String SCRATCH = "/tmp";

    static final int CONTROLLER_PORT = 7823;
    static final int NODE_PORT = 7824;

    private static final String DIRECTORY = "FULCRUM_SLURM_DIRECTORY";
    private static final List<String> PROGRAMS = List.of("slurmctld", "slurmd", "salloc", "scontrol", "sinfo");
    private static final List<String> REPLACED = List.of("srun", "sbcast", "sattach", "scancel");
    private static final String CLIENT = "slurm-client.sh";
    private static final List<String> RESOURCES =
            List.of(CLIENT, "slurm-task.sh", "slurm-daemons.sh", "/native/x86_64/inner-slurm.so");
    private static final Pattern SHARE = Pattern.compile("(\\d{1,6})(?:\\(x(\\d{1,6})\\))?");
    private static final List<String> INHERITED = List.of(
            "ClusterName",
            "AuthType",
            "CredType",
            "AuthInfo",
            "PluginDir",
            "MpiDefault",
            "SrunProlog",
            "SrunEpilog",
            "TaskProlog",
            "PropagateResourceLimits",
            "PropagateResourceLimitsExcept",
            "KillOnBadExit");
    private static final int RELEASE_WITHOUT_CGROUPS = 2405;

    /** Throws what this node lacks. */
    public static InnerSlurm of(SlurmSettings site) throws IOException {
        if (!site.get("AuthType").matches("auth/(munge|slurm)")) {
            throw new IOException("a job network needs AuthType=auth/munge or auth/slurm");
        }
        Set<String> directories = new LinkedHashSet<>();
        for (String program : PROGRAMS) {
            directories.add(String.valueOf(ChildProcesses.find(program)
                    .orElseThrow(() -> new IOException("a job network needs the program " + program + " on all nodes"))
                    .getParent()));
        }
        return new InnerSlurm(site, SlurmCommands.release(), String.join(":", directories));
    }

    /** Returns the files that each part needs, and the commands of this node that they replace. */
    public static BatchSystem.Tools tools() throws IOException {
        Map<String, String> files = new TreeMap<>();
        for (String resource : RESOURCES) {
            try (InputStream file = Objects.requireNonNull(InnerSlurm.class.getResourceAsStream(resource), resource)) {
                files.put(FileCalls.name(resource), new String(file.readAllBytes(), StandardCharsets.ISO_8859_1));
            }
        }
        Map<String, Path> replaced = new TreeMap<>();
        for (String name : REPLACED) {
            Optional<Path> program = ChildProcesses.find(name);
            if (program.isPresent()) {
                replaced.put(name, program.get().toRealPath());
            }
        }
        return new BatchSystem.Tools(files, CLIENT, replaced);
    }

    /** Returns whether a process is Slurm's srun, and not a script of that name. */
    static boolean isSrun(int pid) {
        return ProcFs.status(pid, "Name").equals(Optional.of("srun"))
                && ProcFs.executable(pid).orElse("").matches(".*/srun[^/]*");
    }

    /**
     * Returns whether a process is an srun that slurm-client.sh has not directed to an inner Slurm. guard/calls.c has
     * the same rule. A process that is just starting or ending has no variables, and does not count.
     */
    public static boolean isSrunOfSite(int pid) {
        Map<String, String> variables = isSrun(pid) ? ProcFs.environment(pid) : Map.of();
        return !variables.isEmpty()
                && !(variables.getOrDefault(DIRECTORY, "?") + "/slurm.conf").equals(variables.get("SLURM_CONF"));
    }

    /** Reads a value of {@code SLURM_JOB_CPUS_PER_NODE}, such as {@code 4(x2),1}. */
    public static List<Integer> processorsPerNode(String text) {
        return SHARE.matcher(text)
                .results()
                .flatMap(share -> Collections.nCopies(
                        share.group(2) == null ? 1 : Integer.parseInt(share.group(2)), Integer.valueOf(share.group(1)))
                        .stream())
                .toList();
    }

    /** Returns the parts of a new job with their numbers of CPUs, and with the ports of the site's Slurm. */
    public List<Part> allocate(List<Part> parts, List<Integer> processors) {
        SiteServices services = new SiteServices(site);
        return IntStream.range(0, parts.size())
                .mapToObj(i -> parts.get(i).inAllocation(processors.get(i), services.portsAt(parts.get(i))))
                .toList();
    }

    /** Returns the directory with the files of the daemons in each part, if {@code scratch} is the part's /tmp. */
    public static String directoryOf(Job job, String scratch) {
        return scratch + "/slurm-" + Job.wholeId(job.id());
    }

    /** Returns the variables for a job's script. */
    public List<String> variables(Job job, SlurmJob.Demands demands) {
        return List.of(
                DIRECTORY + "=" + directoryOf(job, SCRATCH),
                "FULCRUM_SLURM_PATH=" + path,
                "FULCRUM_SLURM_NODES="
                        + job.parts().stream()
                                .map(part -> SlurmController.slurmName(part.name()))
                                .collect(Collectors.joining(" ")),
                "FULCRUM_SLURM_GROUPS=CgroupPlugin=" + cgroupPlugin(release),
                "FULCRUM_SLURM_SHARES="
                        + job.parts().stream().map(part -> share(part, demands)).collect(Collectors.joining(" ")),
                "FULCRUM_SLURM_SETTINGS=" + settings(job, demands.partition()));
    }

    /** The inner daemons use no cgroups, but older ones must load a plugin. Only that for v1 loads without root. */
    static String cgroupPlugin(int release) {
        return release >= RELEASE_WITHOUT_CGROUPS ? "disabled" : "cgroup/v1";
    }

    /** The job has asked for its memory either per node or per CPU. */
    private static String share(Part part, SlurmJob.Demands demands) {
        long bytes = Math.max(
                demands.perNode().memoryBytes(),
                Math.ceilDiv(demands.memoryBytes(), Math.max(1, demands.processors())) * part.allocatedProcessors());
        return "%s,%s,%d,%d"
                .formatted(
                        SlurmController.slurmName(part.name()),
                        part.address(),
                        part.allocatedProcessors(),
                        Math.max(1, bytes >> 20));
    }

    /**
     * Returns the settings that place and bind tasks as on the site. The inner Slurm has no cgroups and no memory
     * limits.
     */
    private Stream<String> binding() {
        String unit = site.get("SelectTypeParameters").toUpperCase(Locale.ROOT);
        String defaults = wordsOf("TaskPluginParam", "cores|sockets|threads|none|verbose|autobind=\\w+");
        String placement = wordsOf("SelectTypeParameters", "CR_(ONE_TASK_PER_CORE|CORE_DEFAULT_DIST_BLOCK|PACK_NODES)");
        return Stream.of(
                "TaskPlugin=task/" + (site.get("TaskPlugin").contains("affinity") ? "affinity" : "none"),
                defaults.isEmpty() ? "" : "TaskPluginParam=" + defaults,
                "SelectTypeParameters="
                        + (unit.matches("(.*,)?CR_(CORE|SOCKET)(_MEMORY)?(,.*)?") ? "CR_Core" : "CR_CPU")
                        + (placement.isEmpty() ? "" : "," + placement));
    }

    private String wordsOf(String key, String pattern) {
        return Stream.of(site.get(key).split(","))
                .filter(word -> word.matches("(?i)" + pattern))
                .collect(Collectors.joining(","));
    }

    /**
     * Any part may be frozen or stored for a long time, so no daemon may take another one for dead. The daemons cannot
     * create their pid files, about which each move would warn. Their ports differ from those of the site, so that no
     * command for the site reaches them.
     */
    private String settings(Job job, String partition) {
        Part first = job.parts().getFirst();
        String own = """
    SlurmctldHost=%1$s(%2$s)
    SlurmctldPort=%7$d
    SlurmdPort=%8$d
    SlurmUser=%3$s
    SlurmdUser=%3$s
    StateSaveLocation=%4$s/state
    SlurmdSpoolDir=%4$s/spool
    SlurmctldPidFile=/dev/null/slurmctld
    SlurmdPidFile=/dev/null/slurmd
    MailProg=/bin/true
    ProctrackType=proctrack/linuxproc
    JobAcctGatherType=jobacct_gather/none
    SelectType=select/cons_tres
    SlurmdParameters=config_overrides
    SlurmdTimeout=0
    MessageTimeout=100
    TCPTimeout=100
    MaxStepCount=1000000
    FirstJobId=%5$s
    MaxJobId=67108863
    PartitionName=%6$s Nodes=ALL Default=YES""".formatted(
                        first.hostName().split("\\.", 2)[0],
                        first.address(),
                        Integer.toUnsignedString(job.uid()),
                        directoryOf(job, SCRATCH),
                        job.slurmId(),
                        partition,
                        CONTROLLER_PORT,
                        NODE_PORT);
        return Stream.of(
                        INHERITED.stream()
                                .filter(key -> key.endsWith("log")
                                        ? site.get(key).startsWith("/")
                                        : !site.get(key).isEmpty())
                                .map(key -> key + "=" + site.get(key)),
                        binding(),
                        own.lines())
                .flatMap(lines -> lines)
                .collect(Collectors.joining("\n"));
    }
}
