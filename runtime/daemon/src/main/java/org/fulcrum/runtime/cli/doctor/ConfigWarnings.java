package org.fulcrum.runtime.cli.doctor;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.runtime.input.file.PropertyLines;
import org.fulcrum.runtime.job.store.JobStore;
import org.fulcrum.runtime.jobmanager.ConfiguredStore;
import org.fulcrum.runtime.linux.sys.ChildProcesses;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.member.config.ConfigFile;
import org.fulcrum.runtime.member.config.ConfiguredCommand;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds entries of a valid configuration that probably do not mean what their author wanted. May wait for LDAP and DNS.
 */
public final class ConfigWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigWarnings.class);
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_WARNINGS = 50;
    private static final int MAX_LOOKUPS = 200;

    /** The exit status of getent(1) for a name that does not exist. */
    private static final int NOT_FOUND = 2;

    private final PropertyLines entries;
    private final List<Diagnosis> warnings = new ArrayList<>();
    private int lookupsLeft = MAX_LOOKUPS;

    private ConfigWarnings(PropertyLines entries) {
        this.entries = entries;
    }

    /** Returns at most 50 warnings; none for a file that is missing or has an error. */
    public static List<Diagnosis> of(Path file) {
        try {
            ConfigWarnings check = new ConfigWarnings(PropertyLines.readConfiguration(file));
            NodeConfig config = ConfigFile.of(check.entries);
            check.checkAddress(config);
            check.checkCommand("reboot.command", config.reboot().command());
            check.checkCommand("reboot.check", config.reboot().check());
            check.checkCommand("fence.command", config.fence().command());
            ConfiguredStore.of(config)
                    .flatMap(JobStore::problem)
                    .ifPresent(problem -> check.warn(
                            "checkpoint.directory", problem, "until then, no job can be stored or protected"));
            Stream.of("people.admin", "people.operator", "people.viewer")
                    .flatMap(key -> check.entries.get(key).stream())
                    .forEach(check::checkPeople);
            check.entries
                    .repeatedKeys()
                    .forEach(line ->
                            check.warnings.add(Level.WARNING.of("config", PlainText.of(line), "remove one of them")));
            return check.warnings.stream().limit(MAX_WARNINGS).toList();
        } catch (InvalidFileException reportedElsewhere) {
            return List.of();
        }
    }

    /** Returns the warnings as one line each. */
    public static List<String> lines(Path file) {
        return of(file).stream()
                .map(warning -> warning.text() + "; " + warning.fix())
                .toList();
    }

    /** Writes the warnings to the log, and returns them. */
    public static List<String> log(Path file) {
        List<String> lines = lines(file);
        lines.forEach(line -> LOG.warn(LogEvent.CONFIG_SUSPECT, "{}", line));
        return lines;
    }

    private void warn(PropertyLines.Entry entry, String text, String fix) {
        warnings.add(Level.WARNING.of(
                "config", PlainText.of(entries.file() + ":" + entry.line() + ": " + entry.key() + ": " + text), fix));
    }

    private void warn(String key, String text, String fix) {
        entries.get(key).ifPresent(entry -> warn(entry, text, fix));
    }

    private void checkCommand(String key, String line) {
        if (!line.isEmpty()) {
            ConfiguredCommand.problem(line)
                    .ifPresent(problem -> warn(key, problem, "write a line that /bin/sh can run, or remove the key"));
        }
    }

    private void checkAddress(NodeConfig config) {
        if (isLoopback(config.bindAddress()).orElse(false)
                && config.seeds().stream()
                        .anyMatch(seed -> !isLoopback(seed.host()).orElse(true))) {
            entries.get("bind.address")
                    .ifPresent(entry -> warn(
                            entry,
                            "other machines cannot send programs to a loopback address",
                            "remove the line, or give an address that the seeds reach"));
        }
    }

    private static Optional<Boolean> isLoopback(String host) {
        try {
            return Optional.of(InetAddress.getByName(host).isLoopbackAddress());
        } catch (UnknownHostException unknown) {
            return Optional.empty();
        }
    }

    private void checkPeople(PropertyLines.Entry entry) {
        for (String name : PropertyLines.words(entry.value())) {
            boolean isGroup = name.startsWith("@");
            if (!name.equals("*") && isUnknown(isGroup ? "group" : "passwd", name.substring(isGroup ? 1 : 0))) {
                warn(
                        entry,
                        "this machine has no " + (isGroup ? "group '" + name.substring(1) : "user '" + name) + "'",
                        "write names, @GROUP for a group, and \"double quotes\" around a name with spaces");
            }
        }
    }

    /** Returns false if the system does not answer. Roles compare names exactly, so a number or an alias is unknown. */
    private boolean isUnknown(String database, String name) {
        try {
            if (lookupsLeft-- <= 0) {
                return false;
            }
            ChildProcesses.Result result = ChildProcesses.run(
                            new ProcessBuilder("getent", "--", database, name)
                                    .redirectError(ProcessBuilder.Redirect.DISCARD),
                            LOOKUP_TIMEOUT)
                    .orElse(new ChildProcesses.Result(-1, ""));
            int status = result.status();
            lookupsLeft = status == 0 || status == NOT_FOUND ? lookupsLeft : 0;
            return status == NOT_FOUND || status == 0 && !result.output().startsWith(name + ":");
        } catch (IOException noGetent) {
            return false;
        }
    }
}
