package org.fulcrum.runtime.core.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.fulcrum.runtime.input.InvalidLineException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ParameterLinesTest {
    @Test
    void eachLineSetsOneParameter() throws InvalidLineException {
        Parameters parameters =
                ParameterLines.parse("# careful\nautomation partial\naggressiveness 2\n\nhysteresis 1.7 # more\n");
        assertEquals(Automation.PARTIAL, parameters.automation());
        assertEquals(1.7, parameters.hysteresis());
        assertEquals(4.0, parameters.payback());
        assertEquals(2, parameters.movesInFlight());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            aggressiveness 9   | line 2: aggressiveness: the value must be 1 to 5, not 9
            aggressiveness x   | line 2: aggressiveness: the value must be a number, not 'x'
            automation maybe   | line 2: automation: the value must be manual, partial or full, not 'maybe'
            hysteresis 0.5     | line 2: hysteresis: the value is 0.5; it must lie between 1.0 and 100.0
            hysteresis         | line 2: hysteresis: the value is missing; write NAME VALUE
            hysteresis 2d      | line 2: hysteresis: the value must be a number, not '2d'
            hysteresis 2 3     | line 2: hysteresis: the value must be a number, not '2 3'
            margin NaN         | line 2: margin: the value is NaN; it must lie between 0.0 and 0.9
            residencyMillis NaN | line 2: residencyMillis: the value must be a whole number, not NaN
            movesInFlight 2.7  | line 2: movesInFlight: the value must be a whole number, not 2.7
            movesInFlight 0    | line 2: movesInFlight: the value is 0.0; it must lie between 1.0 and 1000.0
            freshMillis 1e99   | line 2: freshMillis: the value must be a whole number, not 1.0E99
            margni 0.1         | line 2: margni: unknown parameter; did you mean margin?
            speed 3            | line 2: speed: unknown parameter; known parameters are automation, aggressiveness, detached, forbidden, jobMoves, partners, public, freshMillis, hysteresis, margin, megabytesPerSecond, memoryStall, memoryThreshold, movesInFlight, pauseMillis, payback, residencyMillis, room
            Payback 4          | line 2: payback: line 1 sets it already; remove one of them
            aggressiveness 2   | line 2: aggressiveness: this line replaces payback in line 1; put it first
            detached a         | line 2: detached: a simulation does not use this setting; remove the line
            """)
    void invalidLineIsReportedWithNumberAndReason(String line, String message) {
        InvalidLineException error =
                assertThrows(InvalidLineException.class, () -> ParameterLines.parse("payback 3\n" + line));
        assertEquals(message, error.getMessage());
    }

    /** Any text is either read as a policy or rejected with the number of an invalid line. Nothing else may happen. */
    @Property(tries = 2000)
    void anyTextIsReadOrRejectedWithLineNumber(@ForAll("lines") List<String> lines) {
        try {
            ParameterLines.parse(String.join("\n", lines));
        } catch (InvalidLineException error) {
            String message = String.valueOf(error.getMessage());
            int line = Integer.parseInt(message.replaceFirst("(?s)line (\\d+): .+", "$1"));
            assertTrue(line >= 1 && line <= lines.size(), message);
        }
    }

    @Provide
    Arbitrary<List<String>> lines() {
        Arbitrary<String> name = Arbitraries.of(
                "hysteresis",
                "margin",
                "residencyMillis",
                "movesInFlight",
                "room",
                "automation",
                "aggressiveness",
                "#",
                "");
        Arbitrary<String> value = Arbitraries.oneOf(
                Arbitraries.of("full", "2", "-1", "NaN", "Infinity", "1e999", "0x1p3", "2.5", "", "# 3", "\u00a0"),
                Arbitraries.strings().excludeChars('\n', '\r').ofMaxLength(8));
        return Combinators.combine(name, value)
                .as((n, v) -> n + " " + v)
                .list()
                .ofMinSize(1)
                .ofMaxSize(4);
    }
}
