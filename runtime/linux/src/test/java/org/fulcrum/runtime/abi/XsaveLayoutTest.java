package org.fulcrum.runtime.abi;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import org.fulcrum.runtime.abi.XsaveLayout.Part;
import org.junit.jupiter.api.Test;

class XsaveLayoutTest {
    private static final int PRESENT_PARTS_OFFSET = 464;
    private static final int USED_PARTS_OFFSET = 512;
    private static final long LEGACY_PARTS = 3;

    /** Parts of an EPYC without protection keys. There are no gaps between them. */
    private static final Map<Integer, Part> DENSE =
            Map.of(2, new Part(576, 256), 5, new Part(832, 64), 6, new Part(896, 512), 7, new Part(1408, 1024));

    /** Parts of a processor with protection keys, but without AVX-512. */
    private static final Map<Integer, Part> WITH_KEYS = Map.of(2, new Part(576, 256), 9, new Part(2688, 8));

    private static byte[] area(Map<Integer, Part> parts, int bytes, long seed) {
        byte[] area = new byte[bytes];
        new Random(seed).nextBytes(area);
        Arrays.fill(area, PRESENT_PARTS_OFFSET, 576, (byte) 0);
        long mask = parts.keySet().stream().mapToLong(n -> 1L << n).sum() | LEGACY_PARTS;
        ByteBuffer.wrap(area)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(PRESENT_PARTS_OFFSET, mask)
                .putLong(USED_PARTS_OFFSET, mask);
        return area;
    }

    private static byte[] part(byte[] area, Part part) {
        return Arrays.copyOfRange(area, part.offset(), part.offset() + part.bytes());
    }

    @Test
    void stateStaysUnchangedOnSameProcessorModel() {
        XsaveLayout layout = new XsaveLayout(DENSE);
        byte[] area = area(DENSE, 2432, 1);
        assertArrayEquals(area, layout.toProcessorLayout(layout.toCommonLayout(area), area(DENSE, 2432, 2)));
    }

    @Test
    void otherProcessorGetsCommonPartsAndThreadKeepsItsKeys() {
        byte[] area = area(DENSE, 2432, 3);
        byte[] current = area(WITH_KEYS, 2696, 4);
        byte[] converted =
                new XsaveLayout(WITH_KEYS).toProcessorLayout(new XsaveLayout(DENSE).toCommonLayout(area), current);
        assertArrayEquals(Arrays.copyOf(area, PRESENT_PARTS_OFFSET), Arrays.copyOf(converted, PRESENT_PARTS_OFFSET));
        assertArrayEquals(part(area, new Part(576, 256)), part(converted, new Part(576, 256)));
        assertArrayEquals(part(current, new Part(2688, 8)), part(converted, new Part(2688, 8)));
        assertEquals(
                LEGACY_PARTS | 1 << 2 | 1 << 9,
                ByteBuffer.wrap(converted).order(ByteOrder.LITTLE_ENDIAN).getLong(USED_PARTS_OFFSET));
    }

    @Test
    void registersThatTheLastProcessorLackedBecomeUnused() {
        byte[] state = new XsaveLayout(WITH_KEYS).toCommonLayout(area(WITH_KEYS, 2696, 7));
        byte[] current = area(DENSE, 2432, 8);
        assertTrue(XsaveLayout.hasMoreRegisters(current, state));
        assertFalse(XsaveLayout.hasMoreRegisters(state, current), "protection keys are not saved on stacks");
        byte[] converted = new XsaveLayout(DENSE).toProcessorLayout(state, current);
        assertEquals(
                LEGACY_PARTS | 1 << 2,
                ByteBuffer.wrap(converted).order(ByteOrder.LITTLE_ENDIAN).getLong(USED_PARTS_OFFSET));
    }

    @Test
    void tilesAreRecognizedAndNeedNoRoomOnStacks() {
        Map<Integer, Part> withTiles = Map.of(2, new Part(576, 256), 17, new Part(2752, 64), 18, new Part(2816, 8192));
        byte[] area = area(withTiles, 11_008, 9);
        assertTrue(XsaveLayout.usesTiles(area));
        assertFalse(XsaveLayout.usesTiles(area(DENSE, 2432, 10)));
        assertFalse(XsaveLayout.hasMoreRegisters(area, area(WITH_KEYS, 2696, 11)));
        assertEquals(832, new XsaveLayout(withTiles).bytesWithoutTiles());
    }

    @Test
    void stateOfEarlierReleaseStaysUnchanged() {
        byte[] area = area(DENSE, 2432, 5);
        assertArrayEquals(area, new XsaveLayout(DENSE).toProcessorLayout(area, area(DENSE, 2432, 6)));
    }
}
