package org.fulcrum.runtime.node.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.linux.sys.ChildProcesses;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.node.config.Diagnosis.Level;
import org.fulcrum.runtime.platform.TextFile;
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

    private final Path file;
    private final ConfigEntries entries;
    private final List<Diagnosis> warnings = new ArrayList<>();
    private int lookupsLeft = MAX_LOOKUPS;

    private ConfigWarnings(Path file, ConfigEntries entries) {
        this.file = file;
        this.entries = entries;
    }

    /** Returns at most 50 warnings; none for a file that is missing or has an error. */
    public static List<Diagnosis> of(Path file) {
        try {
            String text = TextFile.read(file);
            ConfigWarnings check = new ConfigWarnings(file, ConfigEntries.parse(file, text));
            check.checkAddress(ConfigFile.parse(file, text));
            Stream.of("people.admin", "people.operator", "people.viewer")
                    .flatMap(key -> check.entries.get(key).stream())
                    .forEach(check::checkPeople);
            check.checkRepeatedKeys();
            return check.warnings.stream().limit(MAX_WARNINGS).toList();
        } catch (IOException | ConfigException reportedElsewhere) {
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

    private void warn(ConfigEntries.Entry entry, String text, String fix) {
        warnings.add(Level.WARNING.of(
                "config", PlainText.of(file + ":" + entry.line() + ": " + entry.key() + ": " + text), fix));
    }

    private void checkRepeatedKeys() {
        Map<String, ConfigEntries.Entry> earlier = new HashMap<>();
        for (ConfigEntries.Entry entry : entries.all()) {
            ConfigEntries.Entry replaced = earlier.put(entry.key(), entry);
            if (replaced != null) {
                warn(entry, "this line replaces line " + replaced.line(), "remove one of them");
            }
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

    private void checkPeople(ConfigEntries.Entry entry) {
        for (String name : ConfigEntries.words(entry.value())) {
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
            Process getent = ChildProcesses.start(
                    new ProcessBuilder("getent", "--", database, name).redirectError(ProcessBuilder.Redirect.DISCARD));
            CompletableFuture<?> unusedTimeout = getent.onExit()
                    .orTimeout(LOOKUP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(_ -> getent.destroyForcibly());
            String answer = new String(getent.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            int status = getent.onExit().join().exitValue();
            lookupsLeft = status == 0 || status == NOT_FOUND ? lookupsLeft : 0;
            return status == NOT_FOUND || status == 0 && !answer.startsWith(name + ":");
        } catch (IOException noGetent) {
            return false;
        }
    }
}
