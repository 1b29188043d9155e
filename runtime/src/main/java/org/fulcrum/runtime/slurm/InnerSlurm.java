package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.linux.sys.ChildProcesses;

/**
 * Describes the Slurm that a job with a job network runs for its own steps (docs/engineers/parts.md). The job's
 * {@code srun} reads the variables.
 *
 * @param release the release of Slurm, such as 2205
 * @param path the directories with Slurm's programs
 */
public record InnerSlurm(SlurmSettings site, int release, String path) {
    /** The scratch directory in which the daemons have their files, so that these move with the part. */
    public static final String SCRATCH = "/tmp";

    private static final List<String> PROGRAMS = List.of("slurmctld", "slurmd", "salloc", "sinfo");
    private static final List<String> INHERITED = List.of(
            "ClusterName",
            "AuthInfo",
            "PluginDir",
            "MpiDefault",
            "SrunProlog",
            "SrunEpilog",
            "TaskProlog",
            "PropagateResourceLimits",
            "PropagateResourceLimitsExcept",
            "KillOnBadExit");
    private static final int RELEASE_WITHOUT_CGROUPS = 2311;

    /** Throws what this node lacks. */
    public static InnerSlurm of(SlurmSettings site) throws IOException {
        if (!site.get("AuthType").equals("auth/munge")) {
            throw new IOException("a job network needs AuthType=auth/munge");
        }
        Set<String> directories = new LinkedHashSet<>();
        for (String program : PROGRAMS) {
            directories.add(String.valueOf(ChildProcesses.find(program)
                    .orElseThrow(() -> new IOException("a job network needs the program " + program + " on all nodes"))
                    .getParent()));
        }
        return new InnerSlurm(site, SlurmCommands.release(), String.join(":", directories));
    }

    /** Returns the job's {@code srun}, with one character per byte. */
    public static String script() throws IOException {
        try (InputStream script = Objects.requireNonNull(InnerSlurm.class.getResourceAsStream("srun.sh"))) {
            return new String(script.readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    /** Returns the directory with the files of the daemons in each part, if {@code scratch} is the part's /tmp. */
    public static String directoryOf(Job job, String scratch) {
        return scratch + "/slurm-" + Job.wholeId(job.id());
    }

    /** Returns the variables for a job's script. */
    public List<String> variables(Job job, SlurmJob.Demands demands) {
        return List.of(
                "FULCRUM_SLURM_DIRECTORY=" + directoryOf(job, SCRATCH),
                "FULCRUM_SLURM_PATH=" + path,
                "FULCRUM_SLURM_NODES="
                        + job.parts().stream()
                                .map(part -> SlurmController.slurmName(part.name()))
                                .collect(Collectors.joining(" ")),
                "FULCRUM_SLURM_GROUPS=" + (release >= RELEASE_WITHOUT_CGROUPS ? "CgroupPlugin=disabled" : "#"),
                "FULCRUM_SLURM_SETTINGS=" + settings(job, demands.perNode()));
    }

    /**
     * Any part may be frozen or stored for a long time, so no daemon may take another one for dead. The daemons cannot
     * create their pid files, about which each move would warn.
     */
    private String settings(Job job, SlurmJob.Demands share) {
        Part first = job.parts().getFirst();
        String own = """
    SlurmctldHost=%1$s(%2$s)
    SlurmUser=%3$s
    SlurmdUser=%3$s
    StateSaveLocation=%4$s/state
    SlurmdSpoolDir=%4$s/spool
    SlurmctldPidFile=/dev/null/slurmctld
    SlurmdPidFile=/dev/null/slurmd
    MailProg=/bin/true
    ProctrackType=proctrack/linuxproc
    TaskPlugin=task/none
    JobAcctGatherType=jobacct_gather/none
    SelectType=select/cons_tres
    SelectTypeParameters=CR_CPU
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
                        job.user(),
                        directoryOf(job, SCRATCH),
                        job.slurmId(),
                        share.partition());
        Stream<String> nodes = job.parts().stream()
                .map(part -> "NodeName=%s NodeAddr=%s CPUs=%d RealMemory=%d State=IDLE"
                        .formatted(
                                SlurmController.slurmName(part.name()),
                                part.address(),
                                share.processors(),
                                Math.max(1, share.memoryBytes() >> 20)));
        return Stream.of(
                        INHERITED.stream()
                                .filter(key -> key.endsWith("log")
                                        ? site.get(key).startsWith("/")
                                        : !site.get(key).isEmpty())
                                .map(key -> key + "=" + site.get(key)),
                        nodes,
                        own.lines())
                .flatMap(lines -> lines)
                .collect(Collectors.joining("\n"));
    }
}
