package org.fulcrum.runtime.guest.running;

import static org.fulcrum.runtime.abi.FileControl.FALLOC_FL_KEEP_SIZE;
import static org.fulcrum.runtime.abi.MapFlags.MAP_PRIVATE;
import static org.fulcrum.runtime.abi.MapFlags.MAP_TYPE;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.platform.OpenMemory;

/**
 * Decides where to execute calls on descriptors of shared memory that the program has mapped. The memory is on this
 * node, and the body has copies of the descriptors. So the body maps, allocates and frees the memory natively.
 *
 * <p>Meanwhile, the corresponding file on the home node is empty. Some calls read, write or resize this file, or give
 * its descriptor number another meaning. For these calls, the program and its memory return to the home node.
 */
final class MemoryCalls implements CallHandler {

    private final LongConsumer continueCall;
    private final Consumer<BodyCall> returnForCall;

    private final Map<Integer, Long> bytesByDescriptor = new HashMap<>();

    /**
     * Creates the rules for one body.
     *
     * @param openMemory shared memory that the body has open
     * @param continueCall lets the kernel of this node execute the call with a notification
     * @param returnForCall brings the program home for a call
     */
    MemoryCalls(List<OpenMemory> openMemory, LongConsumer continueCall, Consumer<BodyCall> returnForCall) {
        this.continueCall = continueCall;
        this.returnForCall = returnForCall;
        openMemory.forEach(memory -> memory.descriptors().forEach(fd -> bytesByDescriptor.put(fd, memory.bytes())));
    }

    @Override
    public boolean onCall(BodyCall call) {
        if (isNative(call.nr(), call.arguments())) {
            continueCall.accept(call.notification());
            return true;
        }
        if (needsHome(call.nr(), call.arguments())) {
            returnForCall.accept(call);
            return true;
        }
        return false;
    }

    /**
     * Returns whether a call can run natively. The arguments of such calls are numbers, so no other thread can change
     * them after this check.
     */
    private boolean isNative(int nr, long[] arguments) {
        return switch (nr) {
            case Nr.MMAP -> isOpen(arguments[4]) && (arguments[3] & MAP_TYPE) != MAP_PRIVATE;
            case Nr.FALLOCATE -> isOpen(arguments[0]) && keepsSize(arguments);
            default -> false;
        };
    }

    private boolean keepsSize(long[] arguments) {
        long end = arguments[2] + arguments[3];
        return (arguments[1] & FALLOC_FL_KEEP_SIZE) != 0
                || end >= 0 && end <= bytesByDescriptor.getOrDefault((int) arguments[0], 0L);
    }

    /** Returns whether a call can only be made on the home node, after the memory has returned there. */
    private boolean needsHome(int nr, long[] arguments) {
        return switch (nr) {
            case Nr.DUP2, Nr.DUP3, Nr.SENDFILE -> isOpen(arguments[0]) || isOpen(arguments[1]);
            case Nr.SPLICE, Nr.COPY_FILE_RANGE -> isOpen(arguments[0]) || isOpen(arguments[2]);
            case Nr.CLOSE_RANGE ->
                bytesByDescriptor.keySet().stream()
                        .anyMatch(fd -> fd >= (arguments[0] & 0xffff_ffffL) && fd <= (arguments[1] & 0xffff_ffffL));
            case Nr.MMAP -> false;
            default -> isOpen(arguments[0]);
        };
    }

    private boolean isOpen(long descriptor) {
        return bytesByDescriptor.containsKey((int) descriptor); // the kernel uses only the lower 32 bits
    }
}
