package org.fulcrum.runtime.cli.readiness;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.readiness.ClusterReadiness;
import org.fulcrum.runtime.api.readiness.UnseenNode;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.DurationConverter;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.TemporaryPrograms;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.jobmanager.readiness.NodeSurvey;
import org.fulcrum.runtime.jobmanager.readiness.SurveySettings;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.member.config.ConfigFile;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.fulcrum.runtime.member.socket.NoNodeException;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.slurm.history.HistoryReport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "survey",
        mixinStandardHelpOptions = true,
        description = "Shows which running jobs could migrate, hibernate or be protected, and what stops the others.",
        footer = {
            "",
            "Needs no daemon and no change to Slurm. Only reads, and never stops or traces a process. Run it as root.",
            "With a daemon, the survey covers the cluster. Without one, it covers the Slurm jobs of this node.",
            "--history reads Slurm's accounting instead, and estimates the gain of slurm.timeout and slurm.defragment.",
            "",
            "Exit status 3: some nodes were not surveyed. Exit status 1: no node was surveyed.",
            "",
            "Examples:",
            "  fulcrum survey",
            "  pdsh -w n[1-64] fulcrum survey --local --json 2>&1 | fulcrum survey --merge -",
            "  fulcrum survey --history --since 90d"
        })
public final class SurveyVerb extends Verb {
    private static final int MAX_LINE_CHARS = 16 << 20;
    private static final Duration DEFAULT_PERIOD = Duration.ofDays(30);

    @Option(
            names = "--merge",
            paramLabel = "FILE",
            arity = "1..*",
            description = "Merge results of --json, as pdsh or clush print them; - is the standard input.")
    private List<String> merged = List.of();

    @Option(
            names = "--history",
            paramLabel = "FILE",
            arity = "0..*",
            description = "Read past jobs from sacct, or from its saved outputs; - is the standard input.")
    private @Nullable List<String> history;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "The period for which --history asks sacct (default: 30d).")
    private @Nullable Duration since;

    @Option(names = "--local", description = "Survey only this node.")
    private boolean isLocal;

    @Option(
            names = "--shared",
            paramLabel = "DIR",
            description = "Count the file system of DIR as shared by all nodes, such as a FUSE mount. May be repeated.")
    private List<Path> shared = List.of();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The configuration for a survey without a daemon (for root /etc/fulcrum/node.properties).")
    private @Nullable Path config;

    @Override
    public Integer call() {
        try {
            if (since != null && !List.of().equals(history)) {
                throw CommandException.usage("--since needs --history without a file");
            }
            if (history != null) {
                return showHistory(history);
            }
            if (!merged.isEmpty()) {
                return show(merge());
            }
            shared.stream()
                    .filter(directory -> !Files.isDirectory(directory))
                    .findFirst()
                    .ifPresent(missing -> {
                        throw CommandException.usage("--shared needs a directory, but " + missing + " is none");
                    });
            try (LocalClient node = connect()) {
                return run(node);
            } catch (NoNodeException none) {
                return show(withoutDaemon());
            }
        } catch (CommandException failed) {
            return fail(failed.status(), PlainText.of(String.valueOf(failed.getMessage())));
        } catch (IOException broken) {
            return fail(ExitStatus.NO_NODE, "lost connection to the node: " + broken.getMessage());
        }
    }

    @Override
    protected int run(LocalClient node) throws IOException {
        JsonObject request = request("job-readiness");
        request.addProperty("local", isLocal);
        JsonArray directories = new JsonArray();
        shared.forEach(directory -> directories.add(directory.toAbsolutePath().toString()));
        request.add("shared", directories);
        JsonObject answer = ask(node, request, Verb::ignoreProgress);
        return isOk(answer) ? show(ReadinessJson.readNodes(answer.get("survey"))) : printRefusal(answer);
    }

    private int showHistory(List<String> files) {
        if (!merged.isEmpty() || isLocal || !shared.isEmpty() || config != null) {
            throw CommandException.usage("--history excludes --merge, --local, --shared and --config");
        }
        HistoryReport report = HistoryReport.of(
                        files.isEmpty()
                                ? HistorySources.askSlurm(Objects.requireNonNullElse(since, DEFAULT_PERIOD))
                                : HistorySources.readFiles(files))
                .orElseThrow(() -> new CommandException(ExitStatus.REFUSED, "the accounting has no job that has run"));
        if (json()) {
            print(new GsonBuilder().serializeNulls().create().toJsonTree(report));
        } else {
            HistoryText.lines(report).forEach(out()::println);
            out().flush();
        }
        return ExitStatus.DONE;
    }

    private ClusterReadiness withoutDaemon() {
        Path file = Objects.requireNonNullElseGet(config, DefaultPaths::config);
        boolean isConfigured = config != null || Files.exists(file);
        SurveySettings settings;
        try {
            settings = SurveySettings.of(
                    isConfigured ? ConfigFile.read(file) : ConfigFile.parse(file, ""), isConfigured, shared);
        } catch (InvalidFileException wrong) {
            throw new CommandException(ExitStatus.CONFIG, String.valueOf(wrong.getMessage()));
        }
        try (TemporaryPrograms programs = TemporaryPrograms.create()) {
            return new ClusterReadiness(
                    List.of(new NodeSurvey(settings, programs.directory(), Optional.empty()).run()), List.of());
        } catch (IOException e) {
            return new ClusterReadiness(List.of(), List.of(new UnseenNode(settings.node(), Failures.describe(e))));
        }
    }

    private ClusterReadiness merge() {
        if (isLocal || !shared.isEmpty() || config != null) {
            throw CommandException.usage(
                    "--merge excludes --local, --shared and --config; give them to the survey on each node");
        }
        return ClusterReadiness.merge(merged.stream().map(SurveyVerb::read).toList());
    }

    private static ClusterReadiness read(String file) {
        String name = file.equals("-") ? "the standard input" : file;
        ShellOutput output = new ShellOutput();
        try (Reader in = new BufferedReader(new InputStreamReader(
                file.equals("-") ? System.in : Files.newInputStream(Path.of(file)), StandardCharsets.UTF_8))) {
            StringBuilder line = new StringBuilder();
            for (int next = in.read(); next >= 0; next = in.read()) {
                if (next == '\n') {
                    output.add(line.toString());
                    line.setLength(0);
                } else if (line.append((char) next).length() > MAX_LINE_CHARS) {
                    throw new IllegalArgumentException("a line has more than 16 MiB");
                }
            }
            output.add(line.toString());
            return output.result();
        } catch (IOException e) {
            throw CommandException.usage("cannot read " + name + ": " + TextFile.cause(e));
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitStatus.REFUSED, "cannot merge " + name + ": " + e.getMessage());
        }
    }

    private int show(ClusterReadiness survey) {
        if (json()) {
            print(ReadinessJson.write(survey));
        } else {
            ReadinessText.lines(survey).forEach(out()::println);
            out().flush();
        }
        if (survey.nodes().isEmpty()) {
            return ExitStatus.REFUSED;
        }
        return survey.unseen().isEmpty() ? ExitStatus.DONE : ExitStatus.PARTLY_DONE;
    }
}
