package org.fulcrum.runtime.guest.marshal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Arrays;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.SyscallTable;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.Vma;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Converts calls with valid and invalid buffers. This process takes the place of the body. */
class CallMarshalTest {
    private static final int PID = (int) ProcessHandle.current().pid();
    private static final int LARGE_BYTES = 3 << 20;

    private final NativeMemory memory = new NativeMemory(LARGE_BYTES);
    private final CallMarshal marshal = new CallMarshal(PID, PID);

    @AfterEach
    void close() {
        marshal.close();
    }

    private long build(int nr, long... arguments) {
        long[] allArguments = Arrays.copyOf(arguments, 6);
        return marshal.build(PID, nr, SyscallTable.builtIn().rule(nr, allArguments), allArguments);
    }

    /** The kernel rejects each of these lengths in its own way. The memory after the buffer must not be sent. */
    @ParameterizedTest
    @CsvSource({
        Nr.WRITE + ", -1",
        Nr.WRITE + ", " + Long.MIN_VALUE,
        Nr.WRITE + ", " + 0x7fff_ffff_f000L,
        Nr.READ + ", -1",
        Nr.SENDTO + ", -1",
        Nr.EPOLL_WAIT + ", -1",
        Nr.EPOLL_WAIT + ", " + Integer.MAX_VALUE,
        Nr.GETDENTS64 + ", " + 0x8000_0000L,
        Nr.WRITEV + ", 1025"
    })
    void callWithImpossibleBufferLengthNeedsHome(int nr, long length) {
        assertEquals(CallMarshal.NEEDS_HOME, build(nr, 1, memory.address(), length));
    }

    @ParameterizedTest
    @CsvSource({"-1", "1048576"})
    void selectWithImpossibleDescriptorCountNeedsHome(int count) {
        assertEquals(CallMarshal.NEEDS_HOME, build(Nr.SELECT, count, memory.address()));
        assertTrue(build(Nr.SELECT, 1024, memory.address()) > 0);
    }

    /** The home node then has no buffer either. Its kernel rejects the call, and the bytes stay in their pipe. */
    @Test
    void outputBufferThatProgramCannotWriteIsNotForwarded() throws IOException {
        long readOnlyAddress = ProcFs.mappings(PID).stream()
                .filter(v -> v.protection() == (Vma.READ | Vma.EXEC) && v.fileBacked())
                .findFirst()
                .orElseThrow()
                .start();
        for (int nr : new int[] {Nr.READ, Nr.PREAD64, Nr.RECVFROM}) {
            assertTrue(build(nr, 0, readOnlyAddress, 5) > 0);
            assertEquals(0, marshal.frame().outs().count());
        }
        assertTrue(build(Nr.PIPE, readOnlyAddress) > 0);
        assertEquals(0, marshal.frame().outs().count());
        assertTrue(build(Nr.READ, 0, memory.address(), 5) > 0);
        assertEquals(1, marshal.frame().outs().count());
        assertTrue(build(Nr.WRITE, 0, readOnlyAddress, 5) > 0);
    }

    @Test
    void largeWriteIsSplit() {
        assertTrue(build(Nr.WRITE, 1, memory.address(), LARGE_BYTES) > CountedBuffers.MAX_BYTES);
        assertNotNull(marshal.largeTransfer(PID));
    }

    @Test
    void vectorLargerThanAddressSpaceNeedsHome() {
        memory.putLong(0, memory.address());
        memory.putLong(8, 1L << 60);
        assertEquals(CallMarshal.NEEDS_HOME, build(Nr.WRITEV, 1, memory.address(), 1));
    }

    @Test
    void largeTransferWhoseOffsetOverflowsNeedsHome() {
        long offset = Long.MAX_VALUE - LARGE_BYTES;
        assertTrue(build(Nr.PWRITE64, 1, memory.address(), LARGE_BYTES, offset) > 0);
        assertEquals(CallMarshal.NEEDS_HOME, build(Nr.PWRITE64, 1, memory.address(), LARGE_BYTES, offset + 1));
    }

    /** The header has a length for its control block, but no address. */
    @Test
    void messageWithMissingControlBlockNeedsHome() {
        assertTrue(build(Nr.SENDMSG, 1, memory.address()) > 0);
        memory.putLong(40, 16);
        assertEquals(CallMarshal.NEEDS_HOME, build(Nr.SENDMSG, 1, memory.address()));
    }
}
