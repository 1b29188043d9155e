package org.fulcrum.runtime.job.scratch;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.fulcrum.runtime.job.scratch.ScratchClaims.Claimant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScratchClaimsTest {
    private static final long START = 1_000_000;

    private static Claimant job(String... paths) {
        return new Claimant("j", START, true, PathNames.of(List.of(paths)));
    }

    private static ScratchClaims claims(Claimant job, Claimant... neighbours) {
        return new ScratchClaims(job, List.of(neighbours));
    }

    @Test
    void entryStaysOnlyIfExactlyOneOtherJobNamesIt() {
        ScratchClaims claims = claims(job("/tmp/a/1"), job("/tmp/a/2/log", "/tmp/cache"), job("/tmp/cache"));

        assertTrue(claims.isOfNeighbour("/tmp/a/2"));
        for (String path : List.of("/tmp/a", "/tmp/a/1", "/tmp/cache", "/tmp/unnamed")) {
            assertFalse(claims.isOfNeighbour(path), path);
        }
    }

    @Test
    void fileIsSharedIfItHasChangedSinceTheStartAndIsSmallOrFresh() {
        ScratchClaims claims = claims(job("/tmp/f"), job("/tmp/f"));
        long changed = START + 1_000;

        assertTrue(
                claims.sharerOfFile("/tmp/f", 10, changed, changed + 3_600_000).isPresent());
        assertTrue(
                claims.sharerOfFile("/tmp/f", 1 << 20, changed, changed + 1_000).isPresent());
        assertFalse(claims.sharerOfFile("/tmp/f", 1 << 20, changed, changed + 3_600_000)
                .isPresent());
        assertFalse(claims.sharerOfFile("/tmp/f", 10, START - 20, START).isPresent());
    }

    @ParameterizedTest
    @ValueSource(longs = {-10, 0, 10})
    void lockOfTheFirstCommandIsShared(long millisAfterStart) {
        ScratchClaims claims = claims(job("/tmp/lock"), job("/tmp/lock"));
        long changed = START + millisAfterStart;

        assertTrue(claims.sharerOfFile("/tmp/lock", 6, changed, START + 1_000).isPresent());
        assertTrue(claims.sharerOfDirectory("/tmp/lock", List.of(), changed).isPresent());
    }

    @Test
    void renewedTicketIsNoLock() {
        String ticket = "/tmp/krb5cc_1000";

        assertFalse(claims(job(ticket), job(ticket))
                .sharerOfFile(ticket, 900, START + 1_000, START + 2_000)
                .isPresent());
    }

    @Test
    void jobThatHasLeftSharesNothing() {
        Claimant left = new Claimant("left", START, false, PathNames.of(List.of("/tmp/f")));

        assertFalse(claims(job("/tmp/f"), left)
                .sharerOfFile("/tmp/f", 0, START + 1_000, START + 1_000)
                .isPresent());
    }

    @Test
    void directoryWithAnEntryOfOneJobIsNoLock() {
        ScratchClaims claims = claims(job("/tmp/d"), job("/tmp/d", "/tmp/d/own"));

        assertTrue(claims.sharerOfDirectory("/tmp/d", List.of(), START + 1_000).isPresent());
        assertTrue(claims.sharerOfDirectory("/tmp/d", List.of("/tmp/d/pid"), START + 1_000)
                .isPresent());
        assertFalse(claims.sharerOfDirectory("/tmp/d", List.of("/tmp/d/own"), START + 1_000)
                .isPresent());
    }
}
