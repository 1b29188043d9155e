package org.fulcrum.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.fulcrum.runtime.api.connection.ConnectionSettings;
import org.fulcrum.runtime.api.connection.ConsoleKey;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class ConsoleOptionsTest {
    @Test
    void withoutSeedsThereAreNoConnectionSettings() throws Exception {
        assertTrue(parse("--theme", "dark").settings().isEmpty());
    }

    @Test
    void seedsAreAListAndOtherSettingsHaveDefaults() throws Exception {
        ConnectionSettings settings =
                parse("--seeds", "10.77.0.1[7800],10.77.0.2").settings().orElseThrow();
        assertEquals(List.of("10.77.0.1[7800]", "10.77.0.2"), settings.seeds());
        assertEquals("fulcrum", settings.cluster());
        assertEquals("auto", settings.bindAddress());
        assertTrue(settings.name().startsWith("console-"));
    }

    @Test
    void theCommandLineOverridesTheConfigurationFile(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("console.properties");
        Files.writeString(file, "node.name = desk\ncluster.name = hall\nseeds = a[7800], b\ncluster.port = 7900\n");
        ConnectionSettings settings = parse("--config", file.toString(), "--cluster", "lab")
                .settings()
                .orElseThrow();
        assertEquals(new ConnectionSettings("desk", "lab", "auto", 7900, List.of("a[7800]", "b")), settings);
    }

    @Test
    void commentsInTheConfigurationFileAreNoValues(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("console.properties");
        Files.writeString(file, "node.name=desk # mine\ncluster.name= # hall\nseeds=a # b, c\ncluster.port= # 7900\n");

        assertEquals(
                new ConnectionSettings("desk", "fulcrum", "auto", 0, List.of("a")),
                parse("--config", file.toString()).settings().orElseThrow());
    }

    @Test
    void anInvalidOrMissingConfigurationFileIsRefused(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("console.properties");
        Files.writeString(file, "seeds = a\ncluster.port = many\n");
        assertThrows(
                InvalidFileException.class,
                () -> parse("--config", file.toString()).settings());
        assertThrows(
                InvalidFileException.class,
                () -> parse("--config", directory.resolve("none").toString()).settings());
    }

    @ParameterizedTest
    @ValueSource(strings = {"big", "0x0", "1280", "12x8", "99999x800"})
    void aBadSizeIsAUsageError(String size) {
        assertThrows(CommandLine.ParameterException.class, () -> parse("--size", size));
    }

    @Test
    void configurationIsReadAsANodeReadsIt(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(
                directory.resolve("c"), "seeds=a\r\nSecurity=NO\r\nseed=x\r\nseeds=b", StandardCharsets.UTF_16);
        ConsoleOptions options = parse("--config", file.toString());
        assertEquals(List.of("b"), options.settings().orElseThrow().seeds());
        assertEquals(new ConsoleKey.None(), options.key());
        assertEquals(
                List.of(
                        file + ":3: seed: unknown key; did you mean seeds?",
                        file + ":4: seeds: this line replaces line 1"),
                options.warnings());
    }

    private static ConsoleOptions parse(String... args) {
        ConsoleOptions options = new ConsoleOptions();
        options.parser().parseArgs(args);
        return options;
    }
}
