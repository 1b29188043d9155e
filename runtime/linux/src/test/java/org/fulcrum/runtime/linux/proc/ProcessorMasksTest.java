package org.fulcrum.runtime.linux.proc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.BitSet;
import org.junit.jupiter.api.Test;

/** Affinities on a host that has only processor 0, for a home with the processors 0 to 3. */
class ProcessorMasksTest {
    private final ProcessorMasks masks = new ProcessorMasks(new byte[] {0b1}, new byte[] {0b1111});

    @Test
    void processorOfHomeIsAcceptedAndInherited() {
        assertTrue(masks.set(7, new byte[] {0b10_0010}));
        masks.inherit(7, 8);
        assertEquals("{1}", masks.of(8).toString());
        assertEquals("{0}", masks.of(9).toString());
    }

    @Test
    void bindingKeepsItsPositionAmongOtherProcessors() {
        BitSet from = BitSet.valueOf(new byte[] {0b0110_0110});
        BitSet to = BitSet.valueOf(new byte[] {0b0001_1001, 0b11});
        assertArrayEquals(new byte[] {0b1000, 0b1}, ProcessorMasks.translate(new byte[] {0b0100_0100}, from, to));
        assertArrayEquals(new byte[0], ProcessorMasks.translate(from.toByteArray(), from, to));
        assertArrayEquals(new byte[0], ProcessorMasks.translate(new byte[] {0b10}, new BitSet(), to));
    }

    @Test
    void processorOfNeitherNodeIsRefused() {
        assertFalse(masks.set(7, new byte[] {0b1_0000}));
        assertEquals("{0}", masks.of(7).toString());
    }
}
