package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.fulcrum.testing.ToleratesLoad;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Searches the network for a marker in the memory of a program. The nodes n1 to n3 form one site, and n4 forms another.
 * The node n3 has {@code stream.protection=all}.
 */
@ToleratesLoad
@Tag("lab")
@Tag("runtime.wire")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EncryptionTest {
    private static final String MARKER = "CONFIDENTIAL-DATA";
    private static final int MARKED_BYTES = 100_000 * MARKER.length();

    /** Prints its pid, and then its marked memory for each line of input. The command line lacks the marker. */
    private static final String PROGRAM =
            "$| = 1; $text = uc('confidential-data') x 100000; print qq($$\\n); print qq($text\\n) while <STDIN>";

    private final Lab lab = Lab.upWithArguments(
            "t-encryption", "--site", "a:3", "--site", "b:1", "--config", "n3: stream.protection=all");
    private final LabNode home = LabNode.of(lab, "n1");
    private final Process program = lab.startCommand("n1", "fulcrum", "run", "--", "perl", "-e", PROGRAM);
    private int pid;

    @BeforeAll
    void awaitProgram() throws IOException {
        pid = Integer.parseInt(program.inputReader().readLine());
        Waits.until("n4 answers", Duration.ofSeconds(60), () -> home.answersPreflight(pid, "n4"));
    }

    @AfterAll
    void down() {
        program.destroyForcibly();
        lab.close();
    }

    private void move(String node) {
        String answer = home.migrate(pid, node).toString();
        assertTrue(answer.contains("\"moved\""), answer);
    }

    private void assertPrintsItsMemory() {
        try {
            program.outputWriter().append('\n').flush();
            assertTrue(MARKER.repeat(100_000).equals(program.inputReader().readLine()), "the memory has changed");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean showsMarker(Runnable action) throws Exception {
        String packets = BridgeCapture.during(lab, action);
        assertTrue(packets.length() > MARKED_BYTES, "the data has not crossed the bridge");
        return packets.contains(MARKER);
    }

    @ParameterizedTest
    @CsvSource({"n2 n1, true", "n4 n1, false", "n3 n1, false", "n4 n2 n4 n1, false"})
    void memoryIsReadableOnlyWithinASiteWithoutFullProtection(String route, boolean readable) throws Exception {
        assertEquals(readable, showsMarker(() -> List.of(route.split(" ")).forEach(this::move)));
        assertPrintsItsMemory();
    }

    @Test
    void forwardedCallsAreEncryptedWithinASite() throws Exception {
        move("n2");
        assertFalse(showsMarker(this::assertPrintsItsMemory));
        move("n1");
    }
}
