package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Searches the network for a marker in the memory of a program. */
@ExtendWith(SharedLab.class)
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

    private final Lab sharedLab;

    EncryptionTest(Lab sharedLab) {
        this.sharedLab = sharedLab;
    }

    /** A program of n1 whose memory is full of markers. */
    private static final class MarkedProgram implements AutoCloseable {
        private final Lab lab;
        private final LabNode home;
        private final Process program;
        private final int pid;

        MarkedProgram(Lab lab, String lastNode) throws IOException {
            this.lab = lab;
            home = LabNode.of(lab, "n1");
            program = lab.startCommand("n1", "fulcrum", "run", "--", "perl", "-e", PROGRAM);
            pid = Integer.parseInt(program.inputReader().readLine());
            Waits.until(lastNode + " answers", Duration.ofSeconds(60), () -> home.answersPreflight(pid, lastNode));
        }

        void move(String node) {
            String answer = home.migrate(pid, node).toString();
            assertTrue(answer.contains("\"moved\""), answer);
        }

        void assertPrintsItsMemory() {
            try {
                program.outputWriter().append('\n').flush();
                assertTrue(MARKER.repeat(100_000).equals(program.inputReader().readLine()), "the memory has changed");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        boolean showsMarker(Runnable action) throws Exception {
            String packets = BridgeCapture.during(lab, action);
            assertTrue(packets.length() > MARKED_BYTES, "the data has not crossed the bridge");
            return packets.contains(MARKER);
        }

        @Override
        public void close() {
            Lab.awaitResult(program, Duration.ofSeconds(60));
        }
    }

    /** The nodes n1 to n3 form one site, and n4 forms another. The pages of n3 travel in standard TLS. */
    @SecondTier
    @Test
    void memoryIsReadableOnlyWithinASiteWithoutFullProtection() throws Exception {
        try (Lab lab = Lab.upWithArguments(
                        "t-encryption",
                        "--site",
                        "a:3",
                        "--site",
                        "b:1",
                        "--config",
                        "n3: stream.protection=all",
                        "--config",
                        "n3: stream.records=tls");
                MarkedProgram program = new MarkedProgram(lab, "n4")) {
            for (String route : List.of("n2 n1", "n4 n1", "n3 n1", "n4 n2 n4 n1")) {
                assertEquals(
                        route.equals("n2 n1"),
                        program.showsMarker(() -> List.of(route.split(" ")).forEach(program::move)),
                        route);
                program.assertPrintsItsMemory();
            }
        }
    }

    @Test
    void forwardedCallsAreEncryptedWithinASite() throws Exception {
        try (MarkedProgram program = new MarkedProgram(sharedLab, "n2")) {
            program.move("n2");
            assertFalse(program.showsMarker(program::assertPrintsItsMemory));
            program.move("n1");
        }
    }
}
