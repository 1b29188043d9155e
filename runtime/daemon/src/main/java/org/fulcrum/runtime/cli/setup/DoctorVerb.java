package org.fulcrum.runtime.cli.setup;

import com.google.gson.JsonArray;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.fulcrum.runtime.cli.doctor.DiagnosisFormat;
import org.fulcrum.runtime.cli.doctor.Doctor;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.SeedConverter;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "doctor",
        mixinStandardHelpOptions = true,
        description = "Checks this machine and its connections to other nodes, and shows how to fix each problem.",
        footer = {
            "",
            "Checks the configuration, kernel, permissions, memory limits, ports in both directions, keys, clocks and",
            "user numbers. The node need not be running. Run the command as the user of the node, usually root.",
            "",
            "Exit status 1: at least one error. Warnings and notes do not count.",
            "",
            "Examples:",
            "  fulcrum doctor",
            "  fulcrum doctor n1    # before this machine has joined"
        })
public final class DoctorVerb implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(
            arity = "0..1",
            paramLabel = "HOST",
            converter = SeedConverter.class,
            description = "A node to check instead of the seeds: HOST or HOST:PORT.")
    private @Nullable Seed first;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The configuration (for root /etc/fulcrum/node.properties).")
    private @Nullable Path config;

    @Option(
            names = "--try-move",
            description = "Submit small jobs to Slurm: one moves to another node, and one runs srun in a job network.")
    private boolean triesMove;

    @Option(names = "--json", description = "Print JSON for scripts instead of text for people.")
    private boolean json;

    @Override
    public Integer call() {
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        List<Level> levels = new ArrayList<>();
        JsonArray results = new JsonArray();
        Doctor doctor = new Doctor(Objects.requireNonNullElseGet(config, DefaultPaths::config), result -> {
            levels.add(result.level());
            if (json) {
                results.add(DiagnosisFormat.toJson(result));
            } else {
                DiagnosisFormat.print(out, result);
            }
        });
        doctor.run(Optional.ofNullable(first));
        if (triesMove) {
            doctor.tryMove();
        }
        if (json) {
            Verb.print(out, results);
        } else {
            out.printf(
                    "%nerrors: %d, warnings: %d%n",
                    Collections.frequency(levels, Level.ERROR), Collections.frequency(levels, Level.WARNING));
        }
        return levels.contains(Level.ERROR) ? ExitStatus.REFUSED : ExitStatus.DONE;
    }
}
