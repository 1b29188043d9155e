package org.fulcrum.runtime.job.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.crypto.spec.SecretKeySpec;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.security.ClusterKey;
import org.fulcrum.runtime.security.SealKeys;
import org.junit.jupiter.api.Test;

class LabelsTest {
    static final String NAME = "j-a-0000001f";
    static final SealKeys KEYS = new SealKeys(
            List.of(new SealKeys.Key("0011223344556677", new SecretKeySpec(new byte[32], "AES"))), Optional.empty());

    /** Never change this file. */
    static byte[] version1() throws IOException {
        return Files.readAllBytes(Path.of("src/test/resources/stored-job-1/label"));
    }

    private static String refusal(byte[] label, String name, SealKeys keys) {
        return String.valueOf(assertThrows(IOException.class, () -> Labels.open(label, name, keys))
                .getMessage());
    }

    @Test
    void version1Opens() throws IOException {
        StoredJob job = Labels.open(version1(), NAME, KEYS).job();

        assertEquals(new Job("j-a", "sim", "sh x", 5, "ann", 6, 1, 7, 8, 0, ""), job.job());
        assertEquals(
                List.of(new JobUser(5, 4, List.of(3)), List.of("avx2"), 9L, true, "n1"),
                List.of(job.user(), job.processor(), job.memoryBytes(), job.resumesAutomatically(), job.node()));
    }

    @Test
    void eachChangedOrMissingByteIsNoticed() throws IOException {
        byte[] whole = version1();
        for (int at = 0; at < whole.length; at++) {
            byte[] changed = whole.clone();
            changed[at] ^= 1;

            assertTrue(refusal(changed, NAME, KEYS).matches(".*(label|key).*"));
            assertTrue(refusal(Arrays.copyOf(whole, at), NAME, KEYS).contains("label"));
        }
    }

    @Test
    void labelOpensOnlyInItsOwnDirectory() throws IOException {
        assertTrue(refusal(version1(), "j-a-0000002f", KEYS).contains("seal"));
    }

    @Test
    void rotationKeepsOnlyTheLabelsThatWereSealedAgain() throws IOException {
        StoredJob job = Labels.open(version1(), NAME, KEYS).job();
        ClusterKey before = ClusterKey.create();
        ClusterKey trusting = before.rotated();
        ClusterKey using = trusting.rotated();
        byte[] old = Labels.seal(job, NAME, trusting.sealKeys().current());
        byte[] again = Labels.seal(job, NAME, using.sealKeys().current());

        assertEquals(
                using.sealKeys().retiring().orElseThrow().id(),
                Labels.open(old, NAME, using.sealKeys()).keyId());
        assertEquals(
                job.job(), Labels.open(again, NAME, trusting.sealKeys()).job().job());
        assertEquals(
                job.job(),
                Labels.open(again, NAME, using.rotated().sealKeys()).job().job());
        assertTrue(refusal(again, NAME, before.sealKeys()).contains("which this node lacks"));
        assertTrue(refusal(old, NAME, using.rotated().sealKeys()).contains("which this node lacks"));
    }
}
