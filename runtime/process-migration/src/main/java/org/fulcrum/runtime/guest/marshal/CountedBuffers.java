package org.fulcrum.runtime.guest.marshal;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.abi.SyscallRule;
import org.fulcrum.runtime.abi.SyscallRule.Argument;
import org.fulcrum.runtime.linux.sys.NativeMemory;

/**
 * Adds buffers whose length is given by another argument of the call. Not thread-safe: belongs to one
 * {@link CallMarshal}.
 */
public final class CountedBuffers {
    /** Maximum size of one buffer in bytes. A larger read or write continues in further calls. */
    public static final int MAX_BYTES = ParasiteLayout.SLOT_DATA_BYTES - (256 << 10);

    /**
     * First address after the address space of programs (x86-64, four-level page tables). No buffer extends beyond this
     * address.
     */
    static final long USER_SPACE_END = 0x7fff_ffff_f000L;

    private static final int MAX_OPTION_BYTES = 64 << 10;

    /** Number of bytes that hold at least one directory entry or event. */
    private static final int MIN_LIST_BYTES = 512;

    private final RequestFrame frame;
    private final NativeMemory length = new NativeMemory(Integer.BYTES);

    CountedBuffers(RequestFrame frame) {
        this.frame = frame;
    }

    /** Adds argument {@code i} of a call. {@code rule} states which other argument contains the length. */
    long addArgument(int nr, int i, Argument rule, long pointer) {
        boolean isOutput = rule.shape() == SyscallRule.Shape.OUT_WHOLE || rule.shape() == SyscallRule.Shape.OUT_COUNTED;
        int unit = rule.shape() == SyscallRule.Shape.OUT_WHOLE ? 1 : rule.unit();
        long bytes = limitBytes(nr, rule.count(), unit, pointer, isOutput);
        if (bytes < 0) {
            return bytes;
        }
        return switch (rule.shape()) {
            case IN_COUNTED -> frame.addInput(i, pointer, rule.head() + (int) bytes);
            case BOTH_COUNTED -> frame.addInputOutput(i, pointer, rule.head() + (int) bytes);
            case OUT_WHOLE -> frame.addOutput(i, pointer, (int) bytes, 0);
            default ->
                consumesOutput(nr)
                        ? addConsumedList(i, rule, pointer, (int) bytes)
                        : frame.addOutput(i, pointer, (int) bytes, unit);
        };
    }

    /** Returns whether a call returns each element only once, but keeps the elements that it cannot write. */
    private static boolean consumesOutput(int nr) {
        return switch (nr) {
            case Nr.GETDENTS, Nr.GETDENTS64, Nr.EPOLL_WAIT, Nr.EPOLL_PWAIT, Nr.EPOLL_PWAIT2 -> true;
            default -> false;
        };
    }

    /** Adds the buffer of such a call. The home node returns only as many elements as the program can receive. */
    private long addConsumedList(int i, Argument rule, long pointer, int bytes) {
        int usable = frame.writable(new long[] {pointer, bytes}, bytes);
        if (usable < Math.min(bytes, MIN_LIST_BYTES)) {
            return usable == 0 ? addUnusable(i) : CallMarshal.NEEDS_HOME;
        }
        int count = usable / rule.unit();
        frame.arguments()[rule.count()] = count;
        return frame.addOutput(i, pointer, count * rule.unit(), rule.unit());
    }

    /**
     * Handles argument {@code i}, whose memory the program cannot access, by sending address 0 instead. Nothing is
     * mapped at address 0, so the home node's kernel reports the same error.
     */
    long addUnusable(int i) {
        frame.arguments()[i] = 0;
        return 0;
    }

    /**
     * Returns how many bytes of the buffer at {@code pointer} one call carries. Argument {@code countArgument} contains
     * the requested length. If this length is too large for one call, the argument is reduced, provided that the
     * program accepts a partial transfer. Otherwise returns {@link CallMarshal#NEEDS_HOME}. Also returns this value if
     * the kernel may reject the length.
     *
     * @param isOutput whether the buffer is output, which may be shorter than requested
     */
    long limitBytes(int nr, int countArgument, int unit, long pointer, boolean isOutput) {
        long maxCount = MAX_BYTES / unit;
        long count = frame.arguments()[countArgument];
        if (count < 0 || count > (USER_SPACE_END - pointer) / unit) {
            return CallMarshal.NEEDS_HOME;
        }
        if (count > maxCount) {
            // Many calls take the length as an int, and reject what does not fit.
            if (!LargeTransfer.isDivisible(nr) && (!isOutput || count > Integer.MAX_VALUE / unit)) {
                return CallMarshal.NEEDS_HOME;
            }
            frame.arguments()[countArgument] = maxCount;
        }
        return Math.min(count, maxCount) * unit;
    }

    /**
     * Adds a socket address or option, and its length, to which another argument points. The call may change both, as
     * getsockname(2) and getsockopt(2) do.
     */
    long addAddress(int nr, int i, long pointer, int lengthArgument, boolean[] handled) {
        long lengthPointer = frame.arguments()[lengthArgument];
        handled[lengthArgument] = true;
        if (lengthPointer == 0) {
            return pointer == 0 ? 0 : CallMarshal.NEEDS_HOME;
        }
        long failed = frame.peek(lengthPointer, length, 4);
        if (failed < 0) {
            return failed;
        }
        int bytes = length.getInt(0);
        if (bytes > MAX_OPTION_BYTES) {
            return CallMarshal.NEEDS_HOME;
        }
        if (pointer != 0 && (nr == Nr.ACCEPT || nr == Nr.ACCEPT4)) {
            int total = Integer.BYTES + Math.max(0, bytes);
            if (frame.writable(new long[] {lengthPointer, Integer.BYTES, pointer, total - Integer.BYTES}, total)
                    < total) {
                return CallMarshal.NEEDS_HOME; // the program must not get a descriptor without learning its number
            }
        }
        long result = pointer == 0 || bytes <= 0 ? 0 : frame.addInputOutput(i, pointer, bytes);
        return result < 0 ? result : frame.addInputOutput(lengthArgument, lengthPointer, 4);
    }
}
