package org.fulcrum.runtime.linux.proc;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGPIPE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.DescriptorTable.Kind;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.junit.jupiter.api.Test;

/** Finds the special descriptors of a real process. */
class DescriptorTableTest {
    private static final int EVENTFD2 = 290;
    private static final int CLOEXEC = 0x8_0000;

    /** Number of ordinary descriptors. The kernel needs several calls to list them. */
    private static final int ORDINARY_DESCRIPTORS = 3000;

    private static final int PID = Math.toIntExact(ProcessHandle.current().pid());

    @Test
    void signalfdAmongManyOrdinaryDescriptorsIsFound() throws IOException {
        List<Integer> open = new ArrayList<>();
        try {
            for (int i = 0; i < ORDINARY_DESCRIPTORS; i++) {
                open.add((int) Kernel.check(Kernel.call(EVENTFD2, 0, CLOEXEC), "eventfd2"));
            }
            assertEquals(Map.of(), DescriptorTable.read(PID).special());
            NativeMemory mask = new NativeMemory(Long.BYTES);
            mask.putLong(0, Signals.bit(SIGPIPE));
            int fd =
                    (int) Kernel.check(Kernel.call(Nr.SIGNALFD4, -1, mask.address(), Long.BYTES, CLOEXEC), "signalfd4");
            open.add(fd);
            DescriptorTable table = DescriptorTable.read(PID);
            assertEquals(Map.of(fd, Kind.SIGNALFD), table.special());
            assertEquals(Map.of(fd, Signals.bit(SIGPIPE)), table.signalMasks());
            assertEquals(Signals.bit(SIGPIPE), table.signalfdMask());
            assertEquals(table, DescriptorTable.readInBackground(PID).join());
        } finally {
            open.forEach(Descriptors::close);
        }
    }

    @Test
    void userfaultfdIsFound() throws IOException {
        int fd = (int) Kernel.check(Kernel.call(323, CLOEXEC), "userfaultfd");
        try {
            assertEquals(Map.of(fd, Kind.USERFAULTFD), DescriptorTable.read(PID).special());
        } finally {
            Descriptors.close(fd);
        }
    }

    @Test
    void missingProcessHasNoDescriptorTable() {
        int missingPid = Integer.MAX_VALUE;
        assertThrows(IOException.class, () -> DescriptorTable.read(missingPid));
        assertEquals(
                Map.of(), DescriptorTable.readInBackground(missingPid).join().special());
    }
}
