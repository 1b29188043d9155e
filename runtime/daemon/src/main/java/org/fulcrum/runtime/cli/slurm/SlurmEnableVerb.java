package org.fulcrum.runtime.cli.slurm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.fulcrum.runtime.cli.doctor.SlurmPrerequisites;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.runtime.member.config.ConfigFile;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.setup.FileChange;
import org.fulcrum.runtime.slurm.setup.SlurmSetup;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "enable",
        description = "Checks the prerequisites, and prints the changes with which Slurm's batch jobs can migrate.",
        footer = {
            "",
            "Run it on Slurm's controller. It needs no daemon. The standard output has only the diff, for `patch -d / -p1`.",
            "Your own job_submit.lua, Prolog and Epilogs keep working. Run the command again after an upgrade of Fulcrum.",
            "",
            "Exit status 1: a prerequisite is missing, and nothing was changed. Exit status 3: there are warnings.",
            "",
            "Examples:",
            "  fulcrum slurm enable >fulcrum.patch",
            "  fulcrum slurm enable --partition pilot --apply"
        })
final class SlurmEnableVerb extends SlurmChangeVerb {
    @Option(
            names = "--partition",
            paramLabel = "NAME",
            converter = PartitionName.class,
            description = "Enable Fulcrum only for the jobs of this partition.")
    private @Nullable String partition;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Fulcrum's configuration, for the checks (for root /etc/fulcrum/node.properties).")
    private @Nullable Path config;

    /** Accepts only names that a shell script does not have to quote. */
    static final class PartitionName implements CommandLine.ITypeConverter<String> {
        @Override
        public String convert(String name) {
            if (!name.matches("\\w[\\w.+-]*")) {
                throw new CommandLine.TypeConversionException(
                        "give one partition, whose name has only letters, digits and _.+-");
            }
            return name;
        }
    }

    @Override
    void check(SlurmSettings settings) throws IOException {
        Path file = Objects.requireNonNullElseGet(config, DefaultPaths::config);
        Optional<NodeConfig> own = Optional.empty();
        try {
            own = config != null || Files.exists(file) ? Optional.of(ConfigFile.read(file)) : own;
        } catch (InvalidFileException wrong) {
            report(Level.ERROR.of("config", String.valueOf(wrong.getMessage()), "correct the file"));
        }
        new SlurmPrerequisites(settings, own, this::report).run(Optional.ofNullable(partition));
    }

    @Override
    Diagnosis withoutController(String cause) {
        return Level.ERROR.of(
                "controller",
                "the prerequisites cannot be checked: " + cause,
                "start slurmctld, and check `scontrol ping`");
    }

    @Override
    List<FileChange> plan(SlurmSetup setup) throws IOException {
        return setup.enable(Optional.ofNullable(partition), partition != null && mayHaveStoredJobs());
    }

    @Override
    List<String> lastSteps() {
        return List.of("Run `fulcrum doctor" + (partition == null ? " --try-move" : "")
                + "` on a compute node. Only jobs that are submitted after the change can migrate.");
    }
}
