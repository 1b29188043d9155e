package org.fulcrum.runtime.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests the help, the suggestions and the order of words. Needs no node. */
class UsageTest {
    private final CommandLine root = CommandTree.create((_, _, _) -> 0);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            help migrate      | 0 | --allow-cpu-mismatch
            help key forbid   | 0 | Only show which programs would end
            completion zsh    | 0 | _complete_fulcrum
            migrat 7 n2       | 2 | unknown verb 'migrat'; did you mean migrate?
            help drian        | 2 | did you mean drain?
            key rotat         | 2 | did you mean rotate?
            logs              | 2 | did you mean events?
            restore           | 2 | did you mean resume?
            frobnicate        | 2 | lists the verbs
            ps --no-heders    | 2 | did you mean --no-headers?
            drain n1 --timeout soon | 2 | a time such as 90s, 5m or 1h30m
            simulate tabel3   | 2 | did you mean table3?
            """)
    void commandPrintsWhatHelps(String command, int status, String text) {
        StringWriter out = new StringWriter();
        root.setOut(new PrintWriter(out)).setErr(new PrintWriter(out));
        assertEquals(status, root.execute(command.split(" ", -1)), out::toString);
        assertTrue(out.toString().contains(text), out::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --json ps                   | ps --json
            --user top ps --all         | ps --user top --all
            --reason drain cordon n1    | cordon --reason drain n1
            --socket=/s --json key status | key status --socket=/s --json
            --json migrate 7 top        | migrate --json 7 top
            --help migrate              | migrate --help
            --json nothing              | --json nothing
            """)
    void flagsMayStandBeforeTheVerb(String typed, String usual) {
        assertEquals(usual, String.join(" ", LeadingFlags.moveBehindVerb(List.of(typed.split(" ", -1)), root)));
    }
}
