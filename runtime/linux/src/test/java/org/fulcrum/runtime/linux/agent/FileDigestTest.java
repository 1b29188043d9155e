package org.fulcrum.runtime.linux.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FileDigestTest {
    private static String whole(byte[] bytes) {
        FileDigest digest = new FileDigest();
        digest.add(0, ByteBuffer.wrap(bytes));
        return digest.value(bytes.length);
    }

    @Test
    void holesAndZerosGiveTheSameDigest() {
        byte[] bytes = new byte[13_000];
        bytes[1] = 1;
        bytes[8_200] = 2;
        FileDigest parts = new FileDigest();
        parts.add(8_192, ByteBuffer.wrap(bytes).slice(8_192, 4_096));
        parts.add(0, ByteBuffer.wrap(bytes).slice(0, 4_096));

        assertEquals(whole(bytes), parts.value(bytes.length));
        assertNotEquals(whole(bytes), parts.value(bytes.length + 1L));
    }

    @Test
    void eachPositionOfAByteGivesAnotherDigest() {
        Set<String> digests = new HashSet<>(Set.of(whole(new byte[3_000])));
        for (int at = 0; at < 3_000; at++) {
            byte[] bytes = new byte[3_000];
            bytes[at] = 1;
            assertTrue(digests.add(whole(bytes)), "position " + at);
        }
    }
}
