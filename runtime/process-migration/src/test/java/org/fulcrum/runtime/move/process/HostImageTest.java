package org.fulcrum.runtime.move.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.platform.ProcessImage;
import org.junit.jupiter.api.Test;

class HostImageTest {
    private static ProcessImage image(int pid, long scratchBase, int slots) {
        return new ProcessImage(
                pid, scratchBase, slots, List.of(), List.of(), new byte[0], List.of(), new byte[0], List.of(), "");
    }

    @Test
    void imageOfAnotherProcessOrScratchRegionIsRefused() throws IOException {
        ProcessImage before = image(4711, 0x1000, 64);
        assertEquals(
                4711,
                HostImage.checked(4711, image(4711, 0x1000, 64), before, false).pid());
        for (ProcessImage sent : List.of(image(4712, 0x1000, 64), image(4711, 0x2000, 64), image(4711, 0x1000, 65))) {
            assertThrows(IOException.class, () -> HostImage.checked(4711, sent, before, false));
        }
    }
}
