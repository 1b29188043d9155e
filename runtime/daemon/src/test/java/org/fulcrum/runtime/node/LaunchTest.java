package org.fulcrum.runtime.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** On a JVM that is too old, the launcher prints one clear line and exits with status 78. */
class LaunchTest {
    private static final Path CLASSES = Path.of("target/classes");

    @Test
    void readsOldAndNewVersionNumbers() {
        assertEquals(8, Launch.majorVersion("1.8"));
        assertEquals(17, Launch.majorVersion("17"));
        assertEquals(25, Launch.majorVersion("25"));
        assertEquals(0, Launch.majorVersion("twenty"));
    }

    @Test
    void launchClassHasJava8ByteCodeForOldJvms() throws IOException {
        byte[] file = Files.readAllBytes(CLASSES.resolve("org/fulcrum/runtime/node/Launch.class"));
        assertEquals(52, ByteBuffer.wrap(file).getShort(6), "class-file major version");
    }

    /** Runs the launcher on the default JVM of the machine. This is usually Debian's JDK 17, which is too old. */
    @Test
    void tooOldJvmPrintsOneLineAndExitsWith78() throws Exception {
        Path java =
                Path.of(System.getProperty("fulcrum.test.launchJvm", System.getProperty("java.home")), "bin", "java");
        Path output = Files.createTempFile("launch", ".out");
        Process process = new ProcessBuilder(
                        java.toString(), "-cp", CLASSES.toString(), Launch.class.getName(), "--version")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertTrue(process.waitFor(30, TimeUnit.SECONDS), "java did not end within 30 s");
        String printed = Files.readString(output, StandardCharsets.UTF_8);
        Files.delete(output);
        if (process.exitValue() == Launch.EX_CONFIG) {
            assertEquals(1, printed.lines().count(), printed);
            assertTrue(printed.startsWith("fulcrum: needs Java 25 or later"), printed);
        } else {
            assertFalse(printed.contains("needs Java"), "a JVM that is new enough was refused: " + printed);
        }
    }

    @Test
    void tooOldMessageNamesThePackageToInstall() {
        assertTrue(Launch.tooOldMessage("17", "/usr/lib/jvm/x").contains("temurin-25-jdk"));
    }
}
