package org.fulcrum.runtime.cli.slurm;

import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.cli.doctor.DiagnosisFormat;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmSettings;
import org.fulcrum.runtime.slurm.requeue.ticket.JobDependence;
import org.fulcrum.runtime.slurm.setup.FileChange;
import org.fulcrum.runtime.slurm.setup.FileTransaction;
import org.fulcrum.runtime.slurm.setup.SlurmSetup;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The common part of {@code enable} and {@code disable}. Only the diff goes to the standard output. */
@Command(mixinStandardHelpOptions = true)
abstract class SlurmChangeVerb implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--apply", description = "Make the changes. Requires root.")
    private boolean applies;

    @Option(names = "--plugin", paramLabel = "FILE", description = "Fulcrum's job submit plugin (${DEFAULT-VALUE}).")
    private Path plugin = Path.of("/usr/share/fulcrum/slurm/job_submit.lua");

    @Option(names = "--json", description = "Print JSON for scripts instead of text for people.")
    private boolean json;

    private final List<Diagnosis> results = new ArrayList<>();

    /** Checks what the verb needs to know from a controller that answers. */
    abstract void check(SlurmSettings settings) throws IOException;

    /** Returns the result for a controller that does not answer. */
    abstract Diagnosis withoutController(String cause);

    abstract List<FileChange> plan(SlurmSetup setup) throws IOException;

    /** Returns the steps that follow {@code scontrol reconfigure}. */
    abstract List<String> lastSteps();

    final void report(Diagnosis result) {
        results.add(result);
    }

    /** Returns whether Slurm may start a job again whose output must stay. True if the controller does not answer. */
    static boolean mayHaveStoredJobs() {
        try {
            return SlurmController.INSTALLED.jobs().stream()
                    .anyMatch(job -> JobDependence.of(job).isPresent());
        } catch (IOException e) {
            return true;
        }
    }

    private boolean has(Level level) {
        return results.stream().anyMatch(result -> result.level() == level);
    }

    @Override
    public Integer call() {
        CommandLine command = Objects.requireNonNull(spec).commandLine();
        try {
            Path conf = findConfiguration();
            List<FileChange> changes = plan(new SlurmSetup(conf, plugin, this::report));
            ByteArrayOutputStream diff = new ByteArrayOutputStream();
            for (FileChange change : changes) {
                diff.write(change.diff());
            }
            boolean isApplied = applies && !has(Level.ERROR);
            if (isApplied) {
                FileTransaction.apply(changes, conf);
            }
            List<String> steps = steps(changes, isApplied);
            if (json) {
                Verb.print(command.getOut(), toJson(changes, diff.toString(StandardCharsets.UTF_8), isApplied, steps));
            } else {
                diff.writeTo(System.out); // patch needs the very bytes of the files
                System.out.flush();
                print(command.getErr(), changes, isApplied, steps);
            }
        } catch (IOException | InvalidPathException e) {
            command.getErr().println("fulcrum: " + PlainText.of(Failures.describe(e)));
            return ExitStatus.REFUSED;
        }
        if (has(Level.ERROR)) {
            return ExitStatus.REFUSED;
        }
        return has(Level.WARNING) ? ExitStatus.PARTLY_DONE : ExitStatus.DONE;
    }

    /** Makes the checks, and returns the controller's slurm.conf. */
    private Path findConfiguration() throws IOException {
        String name = System.getenv().getOrDefault("SLURM_CONF", "");
        try {
            if (!SlurmController.isInstalled()) {
                throw new IOException("scontrol is not in PATH");
            }
            SlurmSettings settings = SlurmController.INSTALLED.settings();
            name = name.isEmpty() ? settings.get("SLURM_CONF") : name;
            if (ProcessHandle.allProcesses()
                    .noneMatch(process -> ProcFs.status((int) process.pid(), "Name")
                            .orElse("")
                            .startsWith("slurmctld"))) {
                report(Level.WARNING.of(
                        "controller",
                        "slurmctld does not run on this machine",
                        "run this command on the controller, or copy the files there"));
            }
            check(settings);
        } catch (IOException e) {
            report(withoutController(Failures.describe(e)));
        }
        Path conf = Path.of(name.isEmpty() ? "/etc/slurm/slurm.conf" : name).toAbsolutePath();
        if (!Files.exists(conf)) {
            throw new IOException(conf + " does not exist; run this command on Slurm's controller, or set SLURM_CONF");
        }
        return conf;
    }

    /** Slurm 22.05 and later load a new job submit plugin at {@code scontrol reconfigure}, and need no restart. */
    private List<String> steps(List<FileChange> changes, boolean isApplied) {
        if (has(Level.ERROR)) {
            return List.of("Correct the errors, and run this command again.");
        }
        List<String> steps = new ArrayList<>();
        if (!changes.isEmpty()) {
            if (!isApplied) {
                steps.add("Run this command with --apply, or give the diff to `patch -d / -p1`.");
            }
            List<String> ofNodes = changes.stream()
                    .map(change -> change.file().toString())
                    .filter(file -> !file.endsWith(".lua"))
                    .toList();
            if (!ofNodes.isEmpty()) {
                steps.add("Copy these files to each node that has its own copy: " + String.join(" ", ofNodes));
            }
            steps.add("If you have a backup controller, make the same changes there.");
            steps.add("Run `scontrol reconfigure`. slurmctld needs no restart.");
        }
        steps.addAll(lastSteps());
        return steps;
    }

    private void print(PrintWriter err, List<FileChange> changes, boolean isApplied, List<String> steps) {
        err.print(changes.isEmpty() ? "" : "\n");
        results.forEach(result -> DiagnosisFormat.print(err, result));
        err.print(results.isEmpty() ? "" : "\n");
        if (changes.isEmpty()) {
            err.println("The files need no change. Next steps:");
        } else {
            err.println(isApplied ? "The files are changed. Next steps:" : "No file was changed. Next steps:");
        }
        steps.forEach(step -> err.println("  - " + PlainText.of(step)));
        err.flush();
    }

    private JsonObject toJson(List<FileChange> changes, String diff, boolean isApplied, List<String> steps) {
        JsonObject object = new JsonObject();
        object.addProperty("applied", isApplied);
        object.add(
                "files",
                JobJson.GSON.toJsonTree(
                        changes.stream().map(change -> change.file().toString()).toList()));
        object.addProperty("diff", diff);
        object.add(
                "checks",
                JobJson.GSON.toJsonTree(
                        results.stream().map(DiagnosisFormat::toJson).toList()));
        object.add("steps", JobJson.GSON.toJsonTree(steps));
        return object;
    }
}
