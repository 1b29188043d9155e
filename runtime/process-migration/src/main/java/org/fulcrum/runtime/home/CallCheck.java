package org.fulcrum.runtime.home;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.SyscallRule;
import org.fulcrum.runtime.abi.SyscallTable;
import org.fulcrum.runtime.platform.CallLayout;

/** Decides whether the home node executes a call that a host requests. A correct host passes every check. */
final class CallCheck {
    private static final int POLL_BYTES = 8;
    private static final int EVENT_BYTES = 12;

    private CallCheck() {}

    /** Returns whether the syscall table forwards a call, and whether the runtime can safely use its buffers. */
    static boolean allows(CallRequest call) {
        return switch (call.nr()) {
            // The classes that execute these pseudo calls check the buffers themselves.
            case CallLayout.CREATE_FILE, CallLayout.READ_PROC_FILE, CallLayout.MAP_FILE, CallLayout.READ_MAPPING ->
                true;
            // The runtime executes these calls in its own memory: BorrowedCalls, BorrowedPolls.
            case Nr.READ, Nr.PREAD64 -> hasBuffer(call, 1, CallLayout.OUT, 1);
            case Nr.WRITE, Nr.PWRITE64 -> hasBuffer(call, 1, CallLayout.IN, 1);
            case Nr.POLL -> hasBuffer(call, 0, CallLayout.IN | CallLayout.OUT, POLL_BYTES);
            case Nr.EPOLL_WAIT, Nr.EPOLL_PWAIT -> hasBuffer(call, 1, CallLayout.OUT, EVENT_BYTES);
            default ->
                SyscallTable.builtIn().rule(call.nr(), call.arguments()).kind().callClass()
                        == SyscallRule.CallClass.FORWARDED;
        };
    }

    /**
     * Returns whether an argument is a null pointer or points to the only buffer. The next argument must be the number
     * of elements in this buffer.
     */
    private static boolean hasBuffer(CallRequest call, int argument, int direction, int elementBytes) {
        if (call.bufferCount() == 0) {
            return call.argument(argument) == 0;
        }
        return call.bufferCount() == 1
                && call.argumentOf(0) == argument
                && call.isInput(0) == ((direction & CallLayout.IN) != 0)
                && call.isOutput(0) == ((direction & CallLayout.OUT) != 0)
                && call.length(0) % elementBytes == 0
                && call.length(0) / elementBytes == call.argument(argument + 1);
    }
}
