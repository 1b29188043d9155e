package org.fulcrum.runtime.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.member.config.ConfigFile;
import org.fulcrum.runtime.member.config.ConfiguredCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigWarningsTest {
    @TempDir
    private Path directory;

    private Path file(String... lines) throws IOException {
        return Files.write(directory.resolve("node.properties"), List.of(lines));
    }

    @Test
    void suspectEntriesGetAWarning() throws Exception {
        Path file = file(
                "speed=1",
                "people.admin=root %sudo 0 @root @hpc-nobody *",
                "speed=2",
                "bind.address=127.0.0.1",
                "seeds=10.1.2.3");

        assertEquals(
                List.of(
                        ":4: bind.address: other machines cannot send programs to a loopback address",
                        ":2: people.admin: this machine has no user '%sudo'",
                        ":2: people.admin: this machine has no user '0'",
                        ":2: people.admin: this machine has no group 'hpc-nobody'",
                        ":3: speed: this line replaces line 1"),
                ConfigWarnings.of(file).stream()
                        .map(warning -> warning.text().replace(file.toString(), ""))
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"test $1 = n2\"",
                "'test \"$1\" = n2'",
                "\"test\" \"$1\" = \"n2\"",
                "A=1 test $1 = n2",
                "if true; then :; fi"
            })
    void commandRunsWithOrWithoutQuotes(String line) throws Exception {
        Path file = file("fence.command=" + line);

        assertEquals(
                Optional.empty(),
                ConfiguredCommand.run(ConfigFile.read(file).fence().command(), Duration.ofMinutes(1), "n2"));
        assertEquals(List.of(), ConfigWarnings.lines(file));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "reboot.command=sytsemctl reboot",
                "reboot.check=/etc/passwd",
                "fence.command=echo \"$1",
                "checkpoint.directory=/no/such/place"
            })
    void valueThatWouldFailLaterGetsAWarning(String line) throws Exception {
        String warnings = ConfigWarnings.lines(file(line)).toString();

        assertTrue(warnings.contains(":1: " + line.substring(0, line.indexOf('='))), warnings);
    }
}
