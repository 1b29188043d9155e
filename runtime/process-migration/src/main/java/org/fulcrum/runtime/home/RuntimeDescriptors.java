package org.fulcrum.runtime.home;

import static org.fulcrum.runtime.abi.FileControl.F_DUPFD;
import static org.fulcrum.runtime.abi.FileControl.F_DUPFD_CLOEXEC;

import java.util.List;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.Mirrors.Mirror;

/**
 * The descriptors that this runtime uses in the deputy. They are hidden from the program. Not thread-safe: used only by
 * the deputy's loop.
 */
final class RuntimeDescriptors {

    private final Deputy deputy;

    RuntimeDescriptors(Deputy deputy) {
        this.deputy = deputy;
    }

    /**
     * Returns whether a call must fail with EBADF, because it uses a descriptor of this runtime that the program has
     * not opened. The program may also request the number of such a descriptor for a new descriptor. Then the runtime's
     * descriptor gets another number, and the call is executed.
     */
    boolean mustRefuse(CallRequest call) {
        return switch (call.nr()) {
            case Nr.CLOSE, Nr.FSTAT -> isOwn(call.argument(0));
            case Nr.DUP2, Nr.DUP3 -> isOwn(call.argument(0)) || !freeNumber(call, call.argument(1));
            case Nr.FCNTL -> {
                int command = (int) call.argument(1);
                boolean duplicates = command == F_DUPFD || command == F_DUPFD_CLOEXEC;
                yield isOwn(call.argument(0)) || duplicates && !freeNumber(call, call.argument(2));
            }
            default -> false;
        };
    }

    private boolean isOwn(long fd) {
        return (int) fd >= deputy.minDescriptor() && deputy.runtimeDescriptors().containsKey((int) fd);
    }

    /** Ensures that this runtime does not use a descriptor number. Returns false if that is not possible. */
    private boolean freeNumber(CallRequest call, long fd) {
        if (!isOwn(fd)) {
            return true;
        }
        Mirror mirror = deputy.mirrors().of(call.tid());
        return mirror != null && deputy.moveSocket((int) fd, mirror);
    }

    /** Closes a range of descriptors, except those of this runtime. Never waits. Returns 0 or a negative errno. */
    long closeRange(CallRequest call) {
        Mirror mirror = deputy.mirrors().of(call.tid());
        if (mirror == null) {
            return -Errno.ESRCH;
        }
        List<Integer> runtimeDescriptors =
                List.copyOf(deputy.runtimeDescriptors().keySet());
        long result = 0;
        for (DescriptorRange part : DescriptorRange.of(call).without(runtimeDescriptors)) {
            if (result == 0) {
                result = deputy.mirrors().call(mirror, Nr.CLOSE_RANGE, part.first(), part.last(), call.argument(2));
            }
        }
        return result;
    }
}
