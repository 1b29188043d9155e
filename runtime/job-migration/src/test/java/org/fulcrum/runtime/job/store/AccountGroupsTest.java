package org.fulcrum.runtime.job.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.platform.JobUser;
import org.junit.jupiter.api.Test;

class AccountGroupsTest {
    private static final JobUser USER = new JobUser(5, 4, List.of(1, 2, 3));

    @Test
    void jobLosesOnlyTheGroupsThatItsAccountHasLost() throws JobRefused {
        assertEquals(
                new JobUser(5, 4, List.of(1, 3)), AccountGroups.withoutLost(USER, List.of(4, 1, 2), List.of(4, 1, 9)));
    }

    @Test
    void jobThatHasLostItsOwnGroupIsRefused() {
        assertEquals(
                "job-groups",
                assertThrows(JobRefused.class, () -> AccountGroups.withoutLost(USER, List.of(4), List.of(1)))
                        .reason()
                        .code());
    }

    @Test
    void unknownUserHasNoGroups() throws IOException {
        assertEquals(List.of(), AccountGroups.of(1_999_999_999));
        assertTrue(AccountGroups.of(0).contains(0));
    }
}
