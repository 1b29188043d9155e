package org.fulcrum.runtime.job.family;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class FamilyPlanTest {
    private static Kinship process(int pid, int parent, int group, int session) {
        return new Kinship(pid, parent, group, session, SIGCHLD, Kinship.ALIVE);
    }

    private static String plan(Kinship... family) {
        return FamilyPlan.of(List.of(family), family[0].pid()).stream()
                .map(birth -> birth.creator()
                        + (birth.isOrphan() ? "~" : ">")
                        + birth.process().pid())
                .collect(Collectors.joining(" "));
    }

    @Test
    void parentsComeFirstAlsoAfterPidsHaveWrapped() {
        assertEquals(
                "1>50 50>90 90>8 8>7", plan(process(90, 50, 90, 50), process(7, 8, 90, 50), process(8, 90, 90, 50)));
    }

    @Test
    void callerSessionAndGroupGetPlaceholders() {
        assertEquals("1>10 10~30 30>40 10~20", plan(process(40, 30, 20, 10)));
    }

    @Test
    void orphanIsCreatedInItsSession() {
        assertEquals("1>40 1>41 41~42", plan(process(40, 0, 0, 0), process(42, 9, 41, 41)));
    }

    @Test
    void childInTheFormerSessionOfItsParentIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> plan(process(40, 10, 40, 40), process(41, 40, 10, 10)));
    }
}
