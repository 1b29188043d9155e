package org.fulcrum.runtime.abi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.junit.jupiter.api.Test;

/** Runs the filter of a body in an interpreter of classic BPF. */
class SeccompFilterTest {
    private static final long ALLOW = 0x7fff_0000L;
    private static final long NOTIFY = 0x7fc0_0000L;
    private static final long TRACE = 0x7ff0_0000L;
    private static final long KILL = 0x8000_0000L;
    private static final int X86_64 = 0xC000_003E;
    private static final int PID = 4711;
    private static final int SCHED_GETSCHEDULER = 145;
    private static final long PARASITE = 0x100_0000_0000L;
    private static final long AFTER_LOCAL_CALL = 0x7f00_8000_0bf5L;

    private byte[] program = SeccompFilter.build(SyscallTable.builtIn(), PID, PARASITE, AFTER_LOCAL_CALL, true, false);

    private long verdict(int arch, int nr, long ip, long... arguments) {
        ByteBuffer data = ByteBuffer.allocate(64).order(ByteOrder.LITTLE_ENDIAN);
        data.putInt(nr).putInt(arch).putLong(ip);
        for (long argument : arguments) {
            data.putLong(argument);
        }
        ByteBuffer code = ByteBuffer.wrap(program).order(ByteOrder.LITTLE_ENDIAN);
        int accumulator = 0;
        for (int index = 0; ; index++) {
            int operation = code.getShort(8 * index) & 0xffff;
            int ifTrue = code.get(8 * index + 2) & 0xff;
            int ifFalse = code.get(8 * index + 3) & 0xff;
            int value = code.getInt(8 * index + 4);
            switch (operation) {
                case 0x20 -> accumulator = data.getInt(value);
                case 0x15 -> index += accumulator == value ? ifTrue : ifFalse;
                case 0x35 -> index += Integer.compareUnsigned(accumulator, value) >= 0 ? ifTrue : ifFalse;
                case 0x45 -> index += (accumulator & value) != 0 ? ifTrue : ifFalse;
                case 0x06 -> {
                    return Integer.toUnsignedLong(value);
                }
                default -> throw new AssertionError("operation " + operation);
            }
        }
    }

    private long call(int nr, long... arguments) {
        return verdict(X86_64, nr, 0x40_1000, arguments);
    }

    @Test
    void filterFollowsEachRuleOfSyscallTable() {
        for (SyscallRule rule : SyscallTable.builtIn().rules()) {
            long expected = switch (rule.kind()) {
                case NATIVE, ANSWERED -> ALLOW;
                case ABSENT -> 0x0005_0000L | Errno.ENOSYS;
                case THREAD -> TRACE;
                default -> NOTIFY;
            };
            assertEquals(expected, call(rule.nr(), 99_999, 99_999, 99_999, 0, 0, 0), rule.name());
        }
    }

    @Test
    void homecomingAndUnknownCallsRaiseNotification() {
        assertEquals(NOTIFY, call(Nr.EXECVE, 0, 0, 0, 0, 0, 0));
        assertEquals(NOTIFY, call(999, 0, 0, 0, 0, 0, 0));
    }

    @Test
    void onlyAnonymousMemoryIsMappedNatively() {
        assertEquals(ALLOW, call(Nr.MMAP, 0, 4096, 3, 0x22, -1, 0));
        assertEquals(NOTIFY, call(Nr.MMAP, 0, 4096, 1, 0x02, 5, 0));
    }

    /** The courier executes calls with which a process sends a signal to itself. */
    @Test
    void callsThatSendSignalsRaiseNotification() {
        assertEquals(NOTIFY, call(Nr.TGKILL, PID, PID, 6, 0, 0, 0));
        assertEquals(NOTIFY, call(Nr.KILL, PID + 1, 15, 0, 0, 0, 0));
        assertEquals(NOTIFY, call(Nr.KILL, -1, 15, 0, 0, 0, 0));
    }

    @Test
    void argumentCanDecideWhetherCallIsNative() {
        int name = 15;
        int slack = 29;
        assertEquals(NOTIFY, call(Nr.PRCTL, name, 0, 0, 0, 0, 0));
        assertEquals(ALLOW, call(Nr.PRCTL, slack, 0, 0, 0, 0, 0));
        assertEquals(ALLOW, call(SCHED_GETSCHEDULER, 0, 0, 0, 0, 0, 0), "0 stands for the caller");
        assertEquals(ALLOW, call(SCHED_GETSCHEDULER, PID, 0, 0, 0, 0, 0));
        assertEquals(NOTIFY, call(SCHED_GETSCHEDULER, PID + 1, 0, 0, 0, 0, 0));
        assertEquals(NOTIFY, call(Nr.KILL, 0, 15, 0, 0, 0, 0), "the process group is at home");
    }

    /** Ranks that are away communicate directly (paper, section 3.2). */
    @Test
    void callsOnConnectionsFromHostAreNative() {
        int dontWait = 0x40;
        int noSignal = 0x4000;
        int fastOpen = 0x2000_0000;
        for (long fd : new long[] {15_360, 16_383, 0xff_0000_3c00L}) {
            assertEquals(ALLOW, call(Nr.RECVFROM, fd, 1, 2, dontWait, 0, 0));
            assertEquals(ALLOW, call(Nr.SENDTO, fd, 1, 2, dontWait | noSignal, 0, 0));
            assertEquals(
                    NOTIFY, call(Nr.SENDTO, fd, 1, 2, dontWait | fastOpen, 1, 16), "the call names another receiver");
            assertEquals(ALLOW, call(Nr.SHUTDOWN, fd, 2, 0, 0, 0, 0));
            assertEquals(ALLOW, call(Nr.EPOLL_WAIT, fd, 1, 64, -1, 0, 0));
            assertEquals(ALLOW, call(Nr.EPOLL_CTL, fd, 1, fd, 1, 0, 0));
            assertEquals(NOTIFY, call(Nr.CONNECT, fd, 1, 16, 0, 0, 0));
        }
        for (long fd : new long[] {0, 15_359, 16_384, -1}) {
            assertEquals(NOTIFY, call(Nr.RECVFROM, fd, 1, 2, dontWait, 0, 0));
            assertEquals(NOTIFY, call(Nr.EPOLL_WAIT, fd, 1, 64, -1, 0, 0));
        }
    }

    /** Such a program may have descriptors with these numbers at home. */
    @Test
    void programWithoutMailboxHasNoNativeConnections() {
        program = SeccompFilter.build(SyscallTable.builtIn(), PID, PARASITE, AFTER_LOCAL_CALL, false, false);
        assertEquals(NOTIFY, call(Nr.RECVFROM, 15_360, 1, 2, 0, 0, 0));
        assertEquals(NOTIFY, call(Nr.SHUTDOWN, 16_383, 2, 0, 0, 0, 0));
        assertEquals(NOTIFY, call(Nr.EPOLL_CTL, 15_360, 1, 4, 1, 0, 0));
    }

    @Test
    void callsFromParasitePageStopForTracer() {
        assertEquals(TRACE, verdict(X86_64, Nr.READ, PARASITE + 2, 0, 0, 0, 0, 0, 0));
        assertEquals(TRACE, verdict(X86_64, Nr.FUTEX, PARASITE, 0, 0, 0, 0, 0, 0));
        assertEquals(ALLOW, verdict(X86_64, Nr.FUTEX, PARASITE + 4096, 0, 0, 0, 0, 0, 0));
        assertEquals(NOTIFY, verdict(X86_64, Nr.READ, PARASITE - 1, 0, 0, 0, 0, 0, 0));
    }

    @Test
    void onlyOneInstructionReadsTheUsageThatTheHostHasCounted() {
        int processClock = 2;
        assertEquals(ALLOW, verdict(X86_64, Nr.GETRUSAGE, AFTER_LOCAL_CALL, 0));
        assertEquals(ALLOW, verdict(X86_64, Nr.CLOCK_GETTIME, AFTER_LOCAL_CALL, processClock));
        assertEquals(NOTIFY, verdict(X86_64, Nr.READ, AFTER_LOCAL_CALL, 0));
        for (long other : new long[] {AFTER_LOCAL_CALL + 1, AFTER_LOCAL_CALL + (1L << 32)}) {
            assertEquals(NOTIFY, verdict(X86_64, Nr.GETRUSAGE, other, 0));
            assertEquals(NOTIFY, verdict(X86_64, Nr.CLOCK_GETTIME, other, processClock));
        }
    }

    @Test
    void callsOfOtherArchitecturesAndX32AreRejected() {
        assertEquals(KILL, verdict(0x4000_0003, 4, 0x40_1000, 0, 0, 0, 0, 0, 0));
        assertEquals(0x0005_0000L | Errno.ENOSYS, call(0x4000_0000 | Nr.READ, 0, 0, 0, 0, 0, 0));
    }

    @Test
    void filterIsNotLongerThanKernelAllows() {
        assertTrue(program.length / SeccompFilter.INSTRUCTION_BYTES < 4096);
    }
}
