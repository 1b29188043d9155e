package org.fulcrum.runtime.cli.doctor;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.config.SlurmRules;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.fulcrum.runtime.slurm.InnerSlurm;
import org.fulcrum.runtime.slurm.PowerSaving;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.SlurmPartition;
import org.fulcrum.runtime.slurm.SlurmSettings;

/** Checks how a node works with Slurm. Reports nothing on a machine without Slurm. */
record SlurmCheck(NodeConfig config, Consumer<Diagnosis> results) {
    private static final String CHECK = "slurm";
    private static final long TIMEOUT_SECONDS = 15;

    void run() {
        boolean hasDaemon = SlurmController.hasLocalDaemon();
        boolean isInstalled = SlurmController.isInstalled();
        if (!daemonFindsCommands().orElse(isInstalled)) {
            warnIf(
                    hasDaemon,
                    "slurmd runs, but scontrol is not in the PATH of Fulcrum's daemon, so the daemon ignores Slurm",
                    "add the directory of scontrol to the PATH of the service, with `systemctl edit fulcrum`");
            return;
        }
        if (!isInstalled) {
            results.accept(Level.NOTE.of(CHECK, "Slurm was not checked", "add the directory of scontrol to your PATH"));
            return;
        }
        try {
            Optional<SlurmNode> node = SlurmController.INSTALLED.node(config.name());
            if (node.isPresent()) {
                checkSettings(SlurmController.INSTALLED.settings(), node.get());
            } else {
                warnIf(
                        hasDaemon,
                        "slurmd runs, but Slurm has no node " + SlurmController.slurmName(config.name())
                                + ", so guests ignore Slurm",
                        "set node.name to the name of this node in Slurm");
            }
        } catch (IOException failed) {
            warnIf(hasDaemon, Failures.describe(failed), "start slurmctld, and check `scontrol ping`");
        }
    }

    /** Returns empty if no daemon answers, or one of release 0.4. */
    private Optional<Boolean> daemonFindsCommands() {
        try (LocalClient node = LocalClient.connect(config.socketPath())) {
            CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS).execute(node::close);
            return Optional.ofNullable(node.ask(Verb.request("slurm-commands"), Verb::ignoreProgress)
                            .get("found"))
                    .map(JsonElement::getAsBoolean);
        } catch (IOException silent) {
            return Optional.empty();
        }
    }

    private void checkSettings(SlurmSettings settings, SlurmNode node) throws IOException {
        results.accept(Diagnosis.ok(
                CHECK,
                "Slurm " + settings.get("SLURM_VERSION")
                        + " knows this node; guests use only what it has not allocated"));
        settings.taskPluginProblem().ifPresent(problem -> warnIf(true, problem.text(), problem.fix()));
        if (!settings.hasProlog(config.name())) {
            results.accept(Level.NOTE.of(
                    CHECK, "a job may start while guests are still leaving", "let the Prolog run fulcrum-slurm"));
        }
        if (!settings.hasLuaPlugin()) {
            results.accept(Level.NOTE.of(
                    CHECK,
                    "Slurm jobs cannot change their node",
                    "to allow this, run `fulcrum slurm enable` on the controller"));
            return;
        }
        List<SlurmSettings.Problem> problems =
                new ArrayList<>(settings.trackingObstacle().stream().toList());
        problems.addAll(settings.epilogObstacles(config.name()));
        if (!settings.appendsOutput()) {
            problems.add(new SlurmSettings.Problem(
                    "only jobs with --open-mode=append can be protected", "set JobFileAppend=1"));
        }
        settings.namespaceProblem(config.name()).ifPresent(problems::add);
        problems.addAll(settings.handoverRisks());
        problems.addAll(siteProblems(settings, node));
        problems.forEach(problem -> warnIf(true, problem.text(), problem.fix()));
        if (problems.isEmpty()) {
            results.accept(
                    Diagnosis.ok(CHECK, "no setting keeps batch jobs with Fulcrum's proxy from changing their node"));
        }
    }

    private List<SlurmSettings.Problem> siteProblems(SlurmSettings settings, SlurmNode node) throws IOException {
        List<SlurmSettings.Problem> problems = new ArrayList<>();
        List<SlurmPartition> partitions = SlurmController.INSTALLED.partitions();
        partitions.stream()
                .filter(partition -> node.partitions().contains(partition.name()) && !partition.startsJobs())
                .forEach(partition -> problems.add(new SlurmSettings.Problem(
                        "the partition " + partition.name() + " is closed, so its jobs can only hibernate",
                        "open it")));
        PowerSaving.idleLimit(SlurmController.INSTALLED, settings, node, partitions)
                .filter(limit -> limit.compareTo(PowerSaving.HANDOVER_TIME) <= 0)
                .ifPresent(limit -> problems.add(new SlurmSettings.Problem(
                        "Slurm powers this node down " + limit.toSeconds()
                                + " s after a requeue, so its jobs can only hibernate",
                        "raise SuspendTime above " + PowerSaving.HANDOVER_TIME.toSeconds() + " s")));
        if (config.checkpointDirectory().isEmpty()) {
            settings.privateDirectories()
                    .ifPresent(setting -> problems.add(new SlurmSettings.Problem(
                            "with " + setting
                                    + ", jobs may have private directories, and can then move only through storage",
                            "set checkpoint.directory")));
            if (config.slurm().followsReboots()
                    || !config.slurm().maxTotalTime().isZero()) {
                problems.add(new SlurmSettings.Problem(
                        "slurm.follow=reboot and slurm.total.time must store jobs", "set checkpoint.directory"));
            }
            if (config.slurm().timeouts().stores()
                    || config.slurm().defragmentation().mode() != SlurmRules.Mode.OFF) {
                problems.add(new SlurmSettings.Problem(
                        "slurm.timeout and slurm.defragment have no effect on this node", "set checkpoint.directory"));
            }
            if (!config.slurm().movablePartitions().isEmpty()) {
                problems.add(new SlurmSettings.Problem(
                        "multi-node jobs move only through storage", "set checkpoint.directory"));
            }
        }
        if (!config.slurm().movablePartitions().isEmpty()) {
            problems.addAll(networkProblems(settings, partitions));
        }
        return problems;
    }

    private List<SlurmSettings.Problem> networkProblems(SlurmSettings settings, List<SlurmPartition> partitions) {
        List<SlurmSettings.Problem> problems = new ArrayList<>();
        config.slurm().movablePartitions().stream()
                .filter(name -> partitions.stream()
                        .noneMatch(partition -> partition.name().equals(name)))
                .sorted()
                .forEach(name -> problems.add(
                        new SlurmSettings.Problem("Slurm has no partition " + name, "correct slurm.movable")));
        try {
            InnerSlurm unusedSlurm = InnerSlurm.of(settings);
        } catch (IOException missing) {
            problems.add(new SlurmSettings.Problem(
                    "slurm.movable has no effect: " + missing.getMessage(),
                    "follow docs/administrators/job-networks.md"));
        }
        return problems;
    }

    private void warnIf(boolean applies, String text, String fix) {
        if (applies) {
            results.accept(Level.WARNING.of(CHECK, text, fix));
        }
    }
}
