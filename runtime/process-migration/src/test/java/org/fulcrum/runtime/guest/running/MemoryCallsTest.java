package org.fulcrum.runtime.guest.running;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.abi.HostHandler;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.SyscallRule;
import org.fulcrum.runtime.abi.SyscallTable;
import org.fulcrum.runtime.platform.OpenMemory;
import org.junit.jupiter.api.Test;

/** Tests which calls on a descriptor of shared memory run on the host, and which bring the program home. */
class MemoryCallsTest {
    private static final int FD = 4;
    private static final int OTHER_FD = 5;
    private static final int SHARED_FIXED = 0x11;
    private static final int PRIVATE = 2;
    private static final int PUNCH_HOLE_KEEP_SIZE = 3;
    private static final long BYTES = 1 << 20;

    /** Passes a call to the handler if the syscall table assigns it there. Returns what the handler has done. */
    private static List<String> handle(int nr, long[] arguments) {
        List<String> actions = new ArrayList<>();
        MemoryCalls calls = new MemoryCalls(
                List.of(new OpenMemory(7, BYTES, List.of(FD), List.of())),
                _ -> actions.add("native"),
                _ -> actions.add("home"));
        SyscallRule rule = SyscallTable.builtIn().rule(nr, arguments);
        boolean handled =
                rule.hostHandlers().contains(HostHandler.MEMORY) && calls.onCall(new BodyCall(1, 1, rule, arguments));
        assertEquals(handled ? 1 : 0, actions.size());
        return actions;
    }

    private static boolean isNative(int nr, long... arguments) {
        return handle(nr, arguments).contains("native");
    }

    private static boolean needsHome(int nr, long... arguments) {
        return handle(nr, arguments).contains("home");
    }

    @Test
    void sharedMemoryIsMappedAndAllocatedOnHost() {
        assertTrue(isNative(Nr.MMAP, 0, BYTES, 3, SHARED_FIXED, FD, 0));
        assertFalse(isNative(Nr.MMAP, 0, BYTES, 3, SHARED_FIXED, OTHER_FD, 0));
        assertFalse(isNative(Nr.MMAP, 0, BYTES, 3, PRIVATE, FD, 0));
        assertTrue(isNative(Nr.FALLOCATE, FD, 0, 0, BYTES));
        assertTrue(isNative(Nr.FALLOCATE, FD, PUNCH_HOLE_KEEP_SIZE, BYTES, BYTES));
    }

    @Test
    void resizingReadingOrReplacingSharedMemoryNeedsHome() {
        assertFalse(isNative(Nr.FALLOCATE, FD, 0, BYTES, 1));
        assertFalse(isNative(Nr.FALLOCATE, FD, 0, Long.MAX_VALUE, BYTES));
        assertTrue(needsHome(Nr.FALLOCATE, FD, 0, BYTES, 1));
        assertTrue(needsHome(Nr.FTRUNCATE, FD, 0));
        assertTrue(needsHome(Nr.READ, FD, 0, 1));
        assertTrue(needsHome(Nr.DUP2, OTHER_FD, FD));
        assertTrue(needsHome(Nr.COPY_FILE_RANGE, OTHER_FD, 0, FD, 0, 1, 0));
        assertTrue(needsHome(Nr.CLOSE_RANGE, 3, 0xffff_ffffL, 0));
        assertFalse(needsHome(Nr.CLOSE_RANGE, OTHER_FD, 0xffff_ffffL, 0));
        assertFalse(needsHome(Nr.READ, OTHER_FD, 0, 1));
        assertFalse(needsHome(Nr.SOCKET, FD, 1, 0));
    }
}
