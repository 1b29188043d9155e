package org.fulcrum.runtime.cli.setup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.fulcrum.runtime.cli.CommandTree;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verbs that need no node. */
class KeyVerbTest {
    @TempDir
    private Path directory;

    private final StringWriter printed = new StringWriter();

    private int key(String words) {
        String line = "key " + words + " --key " + directory + "/etc/cluster.key --socket " + directory + "/none";
        return CommandTree.create((options, out, err) -> 0)
                .setOut(new PrintWriter(printed))
                .setErr(new PrintWriter(printed))
                .execute(line.split(" "));
    }

    @Test
    void newKeyIsPrivateAndIsNeverOverwritten() throws IOException {
        Path file = directory.resolve("etc/cluster.key");
        assertEquals(0, key("new"));
        assertEquals("r--------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        byte[] first = Files.readAllBytes(file);
        assertEquals(1, key("new"));
        assertEquals(1, key("person ann --site a --out " + file));
        assertEquals(1, key("rotate"));
        assertArrayEquals(first, Files.readAllBytes(file));
        assertEquals(0, key("export"));
        assertFalse(printed.toString().contains("PRIVATE"));
    }

    @ParameterizedTest
    @CsvSource({
        "export,1,cluster.key does not exist",
        "person ../ann,2,a name must have",
        "person ann --days 0,2,1 to 3650",
        "person ann --role boss,2,--role"
    })
    void errorNamesItsCause(String words, int status, String cause) {
        assertEquals(status, key(words));
        assertTrue(printed.toString().contains(cause), printed::toString);
    }
}
