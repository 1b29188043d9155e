package org.fulcrum.runtime.cli.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.socket.NodeStatus;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.slurm.InnerSlurm;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.SlurmPartition;
import org.fulcrum.runtime.slurm.SlurmSettings;

/**
 * Checks on the controller what {@code fulcrum slurm enable} needs. An error forbids the changes. A warning is about
 * jobs that could not migrate. A note is about an optional feature, or about a check that needs another machine.
 *
 * @param config the configuration of Fulcrum on this machine, if it has one
 */
public record SlurmPrerequisites(SlurmSettings settings, Optional<NodeConfig> config, Consumer<Diagnosis> results) {
    private static final String NETWORK = "job-network";
    private static final String NETWORK_MANUAL = "follow docs/administrators/job-networks.md";

    /** Runs the checks for all nodes, or for those of one partition. */
    public void run(Optional<String> partition) throws IOException {
        checkSlurm(partition);
        checkDaemons(partition);
        checkJobNetworks();
        if (config.flatMap(NodeConfig::checkpointDirectory).isEmpty()) {
            results.accept(Level.NOTE.of(
                    "storage",
                    "hibernation, protection, and the migration of jobs with srun"
                            + settings.privateDirectories()
                                    .map(setting -> " or with " + setting)
                                    .orElse("") + " need a checkpoint directory",
                    "set checkpoint.directory on all nodes"));
        }
        if (config.filter(found -> !found.reboot().command().isEmpty()).isEmpty()) {
            results.accept(Level.NOTE.of(
                    "reboot",
                    "a rolling reboot needs a command that reboots a node",
                    "set reboot.command on all nodes"));
        }
    }

    private void checkSlurm(Optional<String> partition) throws IOException {
        List<String> names = SlurmController.INSTALLED.partitions().stream()
                .map(SlurmPartition::name)
                .toList();
        partition
                .filter(name -> !names.contains(name))
                .ifPresent(name -> results.accept(Level.ERROR.of(
                        "partition", "Slurm has no partition " + name, "choose one of " + String.join(", ", names))));
        if (Stream.of(settings.get("PluginDir").split(":"))
                .noneMatch(directory -> Files.exists(Path.of(directory, "job_submit_lua.so")))) {
            results.accept(Level.ERROR.of(
                    "plugin",
                    "job_submit_lua.so is not in " + settings.get("PluginDir") + ", so slurmctld would not start",
                    "install a Slurm that was built with Lua"));
        }
        settings.trackingObstacle().ifPresent(problem -> report(Level.ERROR, "cgroups", problem));
        settings.taskPluginProblem().ifPresent(problem -> report(Level.WARNING, "cgroups", problem));
        if (settings.trackingObstacle().or(settings::taskPluginProblem).isEmpty()) {
            results.accept(Diagnosis.ok("cgroups", "Slurm uses proctrack/cgroup and task/cgroup"));
        }
        settings.namespaceProblem("").ifPresent(problem -> report(Level.WARNING, "namespaces", problem));
        settings.handoverRisks().forEach(problem -> report(Level.NOTE, "scripts", problem));
    }

    private void report(Level level, String check, SlurmSettings.Problem problem) {
        results.accept(level.of(check, problem.text(), problem.fix()));
    }

    /** Members that see each other have an open cluster.port. Only the doctor of a node tries its stream.port. */
    private void checkDaemons(Optional<String> partition) throws IOException {
        String fix =
                "open cluster.port and stream.port (TCP 7800 and 7801) between the nodes, and run `fulcrum join` and `fulcrum doctor` on each";
        Optional<NodeStatus> status =
                NodeStatus.at(config.map(NodeConfig::socketPath).orElseGet(DefaultPaths::socket));
        if (status.isEmpty()) {
            results.accept(Level.NOTE.of(
                    "nodes", "no daemon runs on this machine, so the nodes and their ports were not checked", fix));
            return;
        }
        Set<String> members = status.get().nodes().asList().stream()
                .map(node -> SlurmController.slurmName(
                        node.getAsJsonObject().get("name").getAsString()))
                .collect(Collectors.toSet());
        List<String> missing = SlurmController.INSTALLED.nodes().stream()
                .filter(node -> partition.map(node.partitions()::contains).orElse(true))
                .map(SlurmNode::name)
                .filter(name -> !members.contains(name))
                .toList();
        results.accept(
                missing.isEmpty()
                        ? Diagnosis.ok("nodes", "all nodes have joined Fulcrum's cluster")
                        : Level.WARNING.of("nodes", "Fulcrum does not run on " + JobFindings.some(missing), fix));
    }

    private void checkJobNetworks() {
        try {
            InnerSlurm unusedSlurm = InnerSlurm.of(settings);
            results.accept(Diagnosis.ok(
                    NETWORK, "Slurm's authentication and the programs of this machine allow job networks"));
        } catch (IOException missing) {
            results.accept(
                    Level.NOTE.of(NETWORK, "multi-node jobs cannot migrate: " + missing.getMessage(), NETWORK_MANUAL));
        }
        config.filter(found -> !found.observer() && DefaultPaths.uid() == 0)
                .ifPresent(found -> new JobNetworkCheck(found, results)
                        .run((int) ProcessHandle.current().pid()));
        results.accept(Level.NOTE.of(
                NETWORK,
                "for multi-node jobs, each node needs slurmctld, pasta, and the modules vxlan, veth, nf_tables and unix_diag",
                "run `fulcrum doctor` on a compute node"));
        results.accept(Level.NOTE.of(
                NETWORK,
                "UDP port 489 must be open between the nodes, and closed to all other machines",
                NETWORK_MANUAL));
    }
}
