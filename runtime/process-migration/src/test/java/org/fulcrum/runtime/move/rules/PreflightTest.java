package org.fulcrum.runtime.move.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.linux.proc.DescriptorTable;
import org.fulcrum.runtime.linux.proc.DescriptorTable.Kind;
import org.junit.jupiter.api.Test;

/** Tests which descriptors forbid a move. */
class PreflightTest {
    @Test
    void userfaultfdAndIoUringForbidMoveButSignalfdDoesNot() {
        assertEquals(List.of(), codes(Map.of(3, Kind.SIGNALFD)));
        assertEquals(List.of("userfaultfd"), codes(Map.of(3, Kind.SIGNALFD, 4, Kind.USERFAULTFD)));
        assertEquals(List.of("io-uring"), codes(Map.of(5, Kind.IO_URING)));
    }

    private static List<String> codes(Map<Integer, Kind> special) {
        return Preflight.descriptorBlockers(new DescriptorTable(special, Map.of())).stream()
                .map(Reason::code)
                .toList();
    }
}
