package org.fulcrum.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.fulcrum.lab.Checkout;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the script that hides the programs which a fresh machine lacks. */
@Tag("lab")
@Tag("testing.runner")
class ListedProgramsTest {
    private static final String PROBE =
            "for name in awk cc patch pasta sed sqlite3; do command -v $name; done; echo | awk 1 && exit 7";

    @Test
    void commandSeesOnlyRequiredAndListedPackages(@TempDir Path directory) throws IOException {
        Path list = Files.writeString(directory.resolve("list"), "# sqlite3\npatch patch # passt\n");

        var result = Checkout.tryRun("testing/runner/listed-programs.py", list.toString(), "--", "sh", "-c", PROBE);

        assertEquals("/usr/bin/awk\n/usr/bin/patch\n/usr/bin/sed\n\n", result.text());
        assertEquals(7, result.status());
    }
}
