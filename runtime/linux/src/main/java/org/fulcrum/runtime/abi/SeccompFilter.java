package org.fulcrum.runtime.abi;

import static org.fulcrum.runtime.abi.MapFlags.MAP_ANONYMOUS;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_MORE;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_NOSIGNAL;
import static org.fulcrum.runtime.abi.SocketFlags.SHUT_RDWR;
import static org.fulcrum.runtime.abi.SocketFlags.SHUT_WR;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Builds the filter for the system calls of a body (seccomp(2)) from the syscall table. Native calls run on the host.
 * Calls that create threads stop for the tracer. All other calls raise a user notification. The parasite is code that
 * the runtime has copied into the body. Calls from the parasite's code page also stop for the tracer, so that only the
 * runtime can make calls there.
 */
public final class SeccompFilter {
    /**
     * Lowest file descriptor that the host can give to a body. File descriptors of the home node have lower numbers.
     */
    public static final int FIRST_HOST_DESCRIPTOR = 15_360;

    /** First number above the file descriptors that the host can give to a body. */
    public static final int END_OF_HOST_DESCRIPTORS = 16_384;

    /** Size of one instruction of a filter, in bytes. */
    public static final int INSTRUCTION_BYTES = 8;

    /** Event message of a stop that stands for a notification. */
    public static final int CALL_FOR_RUNTIME = 1;

    private static final int ALLOW = 0x7fff_0000;
    private static final int USER_NOTIF = 0x7fc0_0000;
    private static final int TRACE = 0x7ff0_0000;
    private static final int KILL_PROCESS = 0x8000_0000;
    private static final int ERRNO_ENOSYS = 0x0005_0000 | Errno.ENOSYS;
    private static final int LOAD = 0x20;
    private static final int JUMP_EQUAL = 0x15;
    private static final int JUMP_GREATER_EQUAL = 0x35;
    private static final int JUMP_ANY_BIT = 0x45;
    private static final int RETURN = 0x06;
    private static final int NR_OFFSET = 0;
    private static final int ARCH_OFFSET = 4;
    private static final int IP_LOW_OFFSET = 8;
    private static final int IP_HIGH_OFFSET = 12;
    private static final int ARGUMENTS_OFFSET = 16;
    private static final int AUDIT_ARCH_X86_64 = 0xC000_003E;
    private static final int X32_BIT = 0x4000_0000;
    private static final int MMAP_FLAGS = 3;

    /**
     * A call that runs on the host if its file descriptor is a connection that the host has given to the body. The host
     * gives a body only established connections. With the allowed flags, the call can reach no other peer.
     *
     * @param nr number of the call; its first argument is the descriptor
     * @param flagsArgument index of the argument with the flags
     * @param allowedFlags flags that are allowed
     */
    private record ConnectionCall(int nr, int flagsArgument, int allowedFlags) {}

    private static final List<ConnectionCall> CONNECTION_CALLS = List.of(
            new ConnectionCall(Nr.RECVFROM, 3, MSG_DONTWAIT),
            new ConnectionCall(Nr.SENDTO, 3, MSG_DONTWAIT | MSG_NOSIGNAL | MSG_MORE),
            new ConnectionCall(Nr.SHUTDOWN, 1, SHUT_RDWR | SHUT_WR),
            new ConnectionCall(Nr.EPOLL_WAIT, 0, -1),
            new ConnectionCall(Nr.EPOLL_CTL, 0, -1));

    private record Instruction(int code, int ifTrue, int ifFalse, int value) {}

    private final List<Instruction> program = new ArrayList<>();

    /** The verdict for calls that the runtime must answer. */
    private final int forRuntime;

    private SeccompFilter(int forRuntime) {
        this.forRuntime = forRuntime;
    }

    /**
     * Returns the program of the filter.
     *
     * @param table rules for all system calls
     * @param pid process id at home, and also in the body's own PID namespace
     * @param parasite address of the parasite's code page
     * @param afterLocalCall address behind the instruction that may read this kernel's own count of the body's usage
     * @param hasMailbox whether the process has a mailbox; calls on connections that the host has given to the body
     *     then run on the host
     * @param stopsForCalls whether calls stop for the tracer with {@link #CALL_FOR_RUNTIME}, instead of raising a
     *     notification
     */
    public static byte[] build(
            SyscallTable table,
            int pid,
            long parasite,
            long afterLocalCall,
            boolean hasMailbox,
            boolean stopsForCalls) {
        SeccompFilter filter = new SeccompFilter(stopsForCalls ? TRACE | CALL_FOR_RUNTIME : USER_NOTIF);
        filter.prologue(parasite);
        filter.allowUsageCalls(afterLocalCall);
        if (hasMailbox) {
            CONNECTION_CALLS.forEach(filter::allowOnConnection);
        }
        for (SyscallRule rule : table.rules()) {
            filter.rule(rule, nativeValues(table, rule), pid);
        }
        filter.add(RETURN, 0, 0, filter.forRuntime);
        return filter.encode();
    }

    /**
     * Returns whether this call runs on the host if its file descriptor is a connection that the host has given to the
     * body.
     */
    public static boolean isNativeOnConnection(int nr, long[] arguments) {
        return CONNECTION_CALLS.stream()
                .anyMatch(c -> c.nr() == nr && ((int) arguments[c.flagsArgument()] & ~c.allowedFlags()) == 0);
    }

    /** Returns a filter that allows all calls. */
    public static byte[] allowingAll() {
        SeccompFilter filter = new SeccompFilter(ALLOW);
        filter.add(RETURN, 0, 0, ALLOW);
        return filter.encode();
    }

    /** Returns the values of the selecting argument for which a call is native, in a fixed order. */
    private static List<Integer> nativeValues(SyscallTable table, SyscallRule rule) {
        return table.selections(rule.nr()).entrySet().stream()
                .filter(e -> e.getValue().kind() == SyscallRule.Kind.NATIVE)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private void prologue(long parasite) {
        add(LOAD, 0, 0, ARCH_OFFSET);
        add(JUMP_EQUAL, 1, 0, AUDIT_ARCH_X86_64);
        add(RETURN, 0, 0, KILL_PROCESS);
        int page = (int) parasite;
        add(LOAD, 0, 0, IP_HIGH_OFFSET);
        add(JUMP_EQUAL, 0, 4, (int) (parasite >>> 32));
        add(LOAD, 0, 0, IP_LOW_OFFSET);
        add(JUMP_GREATER_EQUAL, 0, 2, page);
        add(JUMP_GREATER_EQUAL, 1, 0, page + ParasiteLayout.CODE_BYTES);
        add(RETURN, 0, 0, TRACE);
        add(LOAD, 0, 0, NR_OFFSET);
        add(JUMP_GREATER_EQUAL, 0, 1, X32_BIT);
        add(RETURN, 0, 0, ERRNO_ENOSYS);
    }

    /** Adds instructions that allow getrusage and clock_gettime natively if they return to this address. */
    private void allowUsageCalls(long address) {
        add(JUMP_EQUAL, 1, 0, Nr.GETRUSAGE);
        add(JUMP_EQUAL, 0, 6, Nr.CLOCK_GETTIME);
        add(LOAD, 0, 0, IP_HIGH_OFFSET);
        add(JUMP_EQUAL, 0, 3, (int) (address >>> 32));
        add(LOAD, 0, 0, IP_LOW_OFFSET);
        add(JUMP_EQUAL, 0, 1, (int) address);
        add(RETURN, 0, 0, ALLOW);
        add(LOAD, 0, 0, NR_OFFSET);
    }

    /** Adds instructions that allow a call natively if its descriptor comes from the host and its flags are allowed. */
    private void allowOnConnection(ConnectionCall call) {
        add(JUMP_EQUAL, 0, 7, call.nr());
        add(LOAD, 0, 0, ARGUMENTS_OFFSET); // the kernel also uses only 32 bits of a descriptor
        add(JUMP_GREATER_EQUAL, 0, 4, FIRST_HOST_DESCRIPTOR);
        add(JUMP_GREATER_EQUAL, 3, 0, END_OF_HOST_DESCRIPTORS);
        add(LOAD, 0, 0, ARGUMENTS_OFFSET + 8 * call.flagsArgument());
        add(JUMP_ANY_BIT, 1, 0, ~call.allowedFlags());
        add(RETURN, 0, 0, ALLOW);
        add(LOAD, 0, 0, NR_OFFSET);
    }

    private void rule(SyscallRule rule, List<Integer> nativeValues, int pid) {
        switch (rule.kind()) {
            case NATIVE, ANSWERED -> returnFor(rule.nr(), ALLOW);
            case ABSENT -> returnFor(rule.nr(), ERRNO_ENOSYS);
            case THREAD -> returnFor(rule.nr(), TRACE);
            case ANONYMOUS -> {
                add(JUMP_EQUAL, 0, 4, rule.nr());
                add(LOAD, 0, 0, ARGUMENTS_OFFSET + 8 * MMAP_FLAGS);
                add(JUMP_ANY_BIT, 0, 1, MAP_ANONYMOUS);
                add(RETURN, 0, 0, ALLOW);
                add(RETURN, 0, 0, forRuntime);
            }
            case SELF -> allowValues(rule.nr(), rule.threadArgument(), List.of(0, pid));
            case COUNTED, FORWARD, HOME -> allowValues(rule.nr(), rule.selectorArgument(), nativeValues);
            case OWN, POLICY, LOCKING, BOTH, EXIT, END -> {} // these calls raise a notification
        }
    }

    private void returnFor(int nr, int verdict) {
        add(JUMP_EQUAL, 0, 1, nr);
        add(RETURN, 0, 0, verdict);
    }

    /**
     * Adds instructions that allow a call natively if the low 32 bits of an argument have one of these values. Other
     * values raise a notification.
     */
    private void allowValues(int nr, int argument, List<Integer> values) {
        if (values.isEmpty()) {
            return;
        }
        add(JUMP_EQUAL, 0, 2 * values.size() + 2, nr);
        add(LOAD, 0, 0, ARGUMENTS_OFFSET + 8 * argument);
        for (int value : values) {
            add(JUMP_EQUAL, 0, 1, value);
            add(RETURN, 0, 0, ALLOW);
        }
        add(RETURN, 0, 0, forRuntime);
    }

    private void add(int code, int ifTrue, int ifFalse, int value) {
        program.add(new Instruction(code, ifTrue, ifFalse, value));
    }

    private byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(program.size() * INSTRUCTION_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (Instruction i : program) {
            out.putShort((short) i.code())
                    .put((byte) i.ifTrue())
                    .put((byte) i.ifFalse())
                    .putInt(i.value());
        }
        return out.array();
    }
}
