package org.fulcrum.runtime.linux.agent;

import static org.fulcrum.runtime.abi.OpenFlags.EFD_NONBLOCK;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import org.fulcrum.runtime.abi.Nr;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileCallsTest {
    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "7, false", "0, true", "1, true", "7, true"})
    void kindOfAnEventfdIsFoundAndItsCountStays(int count, boolean isSemaphore) {
        try (DescriptorPool pool = new DescriptorPool()) {
            int fd = pool.add(RUNTIME.require("eventfd", Nr.EVENTFD2, count, EFD_NONBLOCK | (isSemaphore ? 1 : 0)));

            assertEquals(isSemaphore, FileCalls.isSemaphore(fd, count));

            long sum = 0;
            for (ByteBuffer taken = longs(0); RUNTIME.call(Nr.READ, fd, taken, Long.BYTES) > 0; ) {
                sum += taken.getLong(0);
            }
            assertEquals(count, sum);
        }
    }

    @ParameterizedTest
    @CsvSource({"0x6969, true, 90", "0x19830326, true, 0", "0x0bd00bd0, false, 900", "0xef53, false, 0"})
    void typeOfAFileSystemShowsLateWritersAndItsRecovery(long magic, boolean isLate, long seconds) {
        SystemCalls statfs = (_, arguments) -> {
            ((ByteBuffer) arguments[1]).putLong(0, magic);
            return 0;
        };

        assertEquals(isLate, FileCalls.mayBeStale(statfs, "/"));
        assertEquals(seconds, FileCalls.recoveryTime(statfs, "/").toSeconds());
    }
}
