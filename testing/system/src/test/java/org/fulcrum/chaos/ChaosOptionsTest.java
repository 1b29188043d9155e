package org.fulcrum.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChaosOptionsTest {
    @Test
    void allOptionsAreParsed() {
        ChaosOptions options =
                ChaosOptions.parse("--moves", "3000", "--seed", "7", "--programs", "5", "--faults", "--json");
        assertEquals(
                new ChaosOptions(3000, 7, 5, true, false, false, ChaosOptions.Subject.PROGRAMS, List.of(), true, false),
                options);
        assertTrue(ChaosOptions.parse("--vm").vm());
    }

    @Test
    void sitesAndConfigurationReachTheLab() {
        ChaosOptions options = ChaosOptions.parse("--sites", "--config", "a.b=c", "--config", "n2: d=e");

        assertEquals(
                "--site a:2 --site b:1 n1: speed=1 n2: speed=1 n3: speed=1 n1: a.b=c n2: a.b=c n3: a.b=c n2: d=e",
                String.join(" ", options.labArguments()).replace("--config ", ""));
    }

    @Test
    void missingOptionsHaveDefaultValues() {
        ChaosOptions options = ChaosOptions.parse();
        assertEquals(ChaosOptions.DEFAULT_MOVES, options.moves());
        assertEquals(ChaosOptions.DEFAULT_PROGRAMS, options.programs());
        assertFalse(options.faults() || options.json() || options.help());
        assertTrue(options.seed() >= 0);
    }

    @Test
    void allKindsOfJobsWithoutPartsRunSideBySideByDefault() {
        assertEquals(EnumSet.complementOf(EnumSet.of(JobKind.RING)), Set.copyOf(JobKind.mix()));
        assertEquals(JobKind.mix().size(), ChaosOptions.parse("--jobs").programs());
        assertEquals(2, ChaosOptions.parse("--programs", "2", "--jobs").programs());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--moves",
                "--moves 0",
                "--moves many",
                "--moves -3",
                "--programs 65",
                "--wrong",
                "--config",
                "--config wait-killable",
                "300",
                "--vm --faults",
                "--crashes 5 --faults",
                "--parts --jobs",
                "--parts --sites"
            })
    void errorNamesTheInvalidArgument(String line) {
        String invalidArgument = line.split(" ", -1)[0];
        String message = assertThrows(IllegalArgumentException.class, () -> ChaosOptions.parse(line.split(" ", -1)))
                .getMessage();
        assertTrue(String.valueOf(message).contains(invalidArgument), message);
    }
}
