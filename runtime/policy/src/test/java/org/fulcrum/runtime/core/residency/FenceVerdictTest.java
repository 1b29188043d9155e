package org.fulcrum.runtime.core.residency;

import static org.fulcrum.runtime.core.residency.FenceVerdict.Kind.FENCE;
import static org.fulcrum.runtime.core.residency.FenceVerdict.Kind.SPARE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FenceVerdictTest {
    private static final FenceVerdict.Suspect CRASHED = new FenceVerdict.Suspect(
            FenceVerdict.Contact.LOST, Set.of("a"), false, Map.of("a", FenceVerdict.Copy.ENDED));

    private static List<FenceVerdict.Kind> byDefaultAndForAll(FenceVerdict.Suspect node) {
        return List.of(
                FenceVerdict.of(node, 2, 1, true).kind(),
                FenceVerdict.of(node, 2, 1, false).kind());
    }

    @ParameterizedTest
    @CsvSource({"ANSWERS, IGNORE", "DOUBTFUL, WAIT", "UNKNOWN, SPARE", "LOST, FENCE"})
    void onlyARecordedOutageAllowsAFence(FenceVerdict.Contact contact, FenceVerdict.Kind expected) {
        assertEquals(
                List.of(expected, expected),
                byDefaultAndForAll(new FenceVerdict.Suspect(contact, Set.of("a"), false, CRASHED.copies())));
    }

    @ParameterizedTest
    @CsvSource({"ENDED, FENCE, FENCE", "OVERDUE, FENCE, FENCE", "RENEWING, SPARE, SPARE", "UNPROTECTED, SPARE, FENCE"})
    void otherProtectedJobCountsAlsoIfTheNodeHasNotReportedIt(
            FenceVerdict.Copy other, FenceVerdict.Kind byDefault, FenceVerdict.Kind forAll) {
        assertEquals(
                List.of(byDefault, forAll),
                byDefaultAndForAll(new FenceVerdict.Suspect(
                        FenceVerdict.Contact.LOST,
                        Set.of("a"),
                        false,
                        Map.of("a", FenceVerdict.Copy.ENDED, "b", other))));
    }

    @ParameterizedTest
    @CsvSource({"a, true", "a b, false", "'', false"})
    void unprotectedOrUnknownProgramsSpareANodeByDefault(String jobs, boolean hasOtherPrograms) {
        Set<String> reported = jobs.isEmpty() ? Set.of() : Set.of(jobs.split(" "));
        assertEquals(
                List.of(SPARE, FENCE),
                byDefaultAndForAll(new FenceVerdict.Suspect(
                        FenceVerdict.Contact.LOST, reported, hasOtherPrograms, CRASHED.copies())));
    }

    @Test
    void onlyTheLargerPartOfANetworkFences() {
        for (int one = 1; one < 10; one++) {
            for (int other = 1; other < 10; other++) {
                assertEquals(
                        one > other,
                        FenceVerdict.of(CRASHED, one, other, false).kind() == FENCE,
                        one + " against " + other);
            }
        }
    }
}
