package org.fulcrum.runtime.input;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the words that people type. */
class WordsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            n1,n3            | n1 n3
            n[08-10,2],gpu   | n08 n09 n10 n2 gpu
            r[1-2]n[1-2].hpc | r1n1.hpc r1n2.hpc r2n1.hpc r2n2.hpc
            [fd00::1], n2    | fd00::1 n2
            """)
    void listOfNodesIsExpanded(String list, String names) {
        assertEquals(names, String.join(" ", NodeList.expand(list)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",", "n[1-", "n1]", "n[]", "n[3-1]", "n[a-c]", "n[1-999]c[1-999]"})
    void wrongListOfNodesIsRefused(String list) {
        assertThrows(IllegalArgumentException.class, () -> NodeList.expand(list));
    }

    @ParameterizedTest
    @CsvSource({
        "python3*, python3.11, true",
        "python3*, ipython3, false",
        "*a*b, a/b/ab, true",
        "g++, g++, true",
        "py?hon[23], python3, true",
        "n[!1], n1, false",
        "a.c, abc, false"
    })
    void patternMatchesAsInAShell(String pattern, String name, boolean matches) {
        assertEquals(matches, new NamePattern(pattern).matches(name));
    }

    @ParameterizedTest
    @CsvSource({
        "500 ms, 500",
        "1.5 s, 1500",
        "5M, 300000",
        "1h30m, 5400000",
        "2 days, 172800000",
        "90, 90000",
        "10:00, 600000",
        "00:10:00, 600000",
        "1-12, 129600000",
        "1-00:01, 86460000",
        "1-00:00:01, 86401000",
        "1:2:3:4,",
        "10:,",
        "5 parsecs,",
        "m,",
        "-1s,"
    })
    void lengthOfTimeIsRead(String text, @Nullable Long millis) {
        assertEquals(Optional.ofNullable(millis), Durations.parseSeconds(text).map(Duration::toMillis));
    }

    @ParameterizedTest
    @CsvSource({
        "migrat, migrate",
        "sp, ps",
        "MIG, migrate",
        "frobnicate,",
        "n2,",
        "checkpoint.dir, checkpoint.directory"
    })
    void nearestWordIsFound(String typed, @Nullable String meant) {
        assertEquals(
                Optional.ofNullable(meant),
                NearestWord.among(List.of("migrate", "ps", "n1", "checkpoint.key", "checkpoint.directory"), typed));
    }
}
