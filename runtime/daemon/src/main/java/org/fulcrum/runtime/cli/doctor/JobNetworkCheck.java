package org.fulcrum.runtime.cli.doctor;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.job.network.NetworkExit;
import org.fulcrum.runtime.job.network.PartNetworks;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.config.ProgramDirectory;
import org.fulcrum.runtime.platform.JobUser;

/** Checks whether a node of root can have parts of jobs with a job network. */
record JobNetworkCheck(NodeConfig config, Consumer<Diagnosis> results) {
    private static final String CHECK = "job-network";
    static final JobUser NOBODY = new JobUser(65_534, 65_534, List.of());

    /** The further capabilities that the runtime needs, with their bits. */
    private static final Map<String, Integer> CAPABILITIES =
            Map.of("CAP_NET_BIND_SERVICE", 10, "CAP_NET_ADMIN", 12, "CAP_SYS_ADMIN", 21);

    /** Checks a runtime, or a process that has the rights that the runtime would have. */
    void run(int pid) {
        List<String> missing = RightsCheck.missingCapabilities(CAPABILITIES, ProcFs.statusMask(pid, "CapEff"));
        if (!missing.isEmpty()) {
            reportNoParts("the daemon lacks " + String.join(", ", missing), RightsCheck.CAPABILITIES_FIX);
        } else if (hasFitAddress() && hasKernelFeatures()) {
            results.accept(Diagnosis.ok(CHECK, "this node can have parts of multi-node jobs"));
            NetworkExit.program().ifPresent(this::checkExit);
        }
        if (NetworkExit.program().isEmpty()) {
            results.accept(level().of(
                            CHECK,
                            "without pasta, jobs with a job network reach no other machine"
                                    + (isRequired() ? ", not even Slurm's controller" : ""),
                            "install the package passt"));
        }
    }

    private void checkExit(String pasta) {
        try {
            PartNetworks.tryExit(
                    Agent.Programs.unpack(ProgramDirectory.of(config)),
                    pasta,
                    NOBODY,
                    PartNetworks.describe(config.name(), config.bindAddress()));
        } catch (IOException | RuntimeException e) {
            results.accept(Level.WARNING.of(
                    CHECK,
                    "jobs with a job network reach no other machine: " + Failures.describe(e),
                    "follow docs/administrators/job-networks.md"));
        }
    }

    private boolean hasFitAddress() {
        try {
            Part unusedPart = PartNetworks.describe(config.name(), config.bindAddress());
            return true;
        } catch (IOException unfit) {
            reportNoParts(Failures.describe(unfit), "follow docs/administrators/job-networks.md");
            return false;
        }
    }

    private boolean hasKernelFeatures() {
        try {

            PartNetworks.tryKernel(Agent.Programs.unpack(ProgramDirectory.of(config)));
            return true;
        } catch (KernelException lacking) {
            reportNoParts(Failures.describe(lacking), "run `modprobe -a vxlan veth nf_tables unix_diag`");
        } catch (IOException | IllegalStateException noTrial) {
            results.accept(Level.NOTE.of(
                    CHECK,
                    "the kernel was not checked: " + Failures.describe(noTrial),
                    "correct the other problems, and run `fulcrum doctor` again as root"));
        }
        return false;
    }

    private void reportNoParts(String cause, String fix) {
        results.accept(level().of(CHECK, "this node refuses parts of multi-node jobs: " + cause, fix));
    }

    /** Job networks are optional, unless the site gives them to the jobs of a partition. */
    private boolean isRequired() {
        return !config.slurm().movablePartitions().isEmpty();
    }

    private Level level() {
        return isRequired() ? Level.WARNING : Level.NOTE;
    }
}
