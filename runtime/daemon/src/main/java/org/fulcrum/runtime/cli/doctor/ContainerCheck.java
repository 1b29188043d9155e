package org.fulcrum.runtime.cli.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.container.ImageServers;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.member.config.ProgramDirectory;

/**
 * Checks whether a node of root can mount the images of Apptainer for arriving jobs. Reports nothing without Apptainer.
 */
record ContainerCheck(NodeConfig config, Consumer<Diagnosis> results) {
    private static final String CHECK = "apptainer";

    void run() {
        Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                .filter(directory -> Files.isExecutable(Path.of(directory, "apptainer")))
                .findFirst()
                .ifPresent(this::check);
    }

    private void check(String directory) {
        Path bundled = Path.of(directory, "../libexec/apptainer/bin/squashfuse_ll");
        Path server = Files.exists(bundled) ? bundled : Path.of(directory, "squashfuse_ll");
        try (UserAgent probe = new UserAgent(
                Agent.start(Agent.Programs.unpack(ProgramDirectory.of(config))), JobNetworkCheck.NOBODY, 0)) {
            results.accept(ImageServers.obstacle(probe, List.of(server.toString()))
                    .map(cause -> Level.WARNING.of(
                            CHECK,
                            "this node refuses jobs with images of Apptainer, because " + cause,
                            "follow docs/users/containers.md"))
                    .orElse(Diagnosis.ok(CHECK, "this node can mount the images of Apptainer")));
        } catch (IOException | RuntimeException noTrial) {
            results.accept(Level.NOTE.of(
                    CHECK,
                    "Apptainer was not checked: " + Failures.describe(noTrial),
                    "run `fulcrum doctor` again as root"));
        }
    }
}
