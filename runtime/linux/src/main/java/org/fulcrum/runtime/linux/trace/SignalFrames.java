package org.fulcrum.runtime.linux.trace;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;

/**
 * Finds the code that running signal handlers have interrupted. A handler cannot return into the vdso of another
 * kernel. The kernel keeps no list of running handlers, so their frames are searched on the stacks (sigreturn(2)).
 * Confined to the tracer thread.
 */
public final class SignalFrames {
    // Offsets in a frame's ucontext_t. The kernel aligns the vector registers, and so also the context below them.
    private static final int RIP = 168;
    private static final int CODE_SEGMENT = 184;
    private static final int VECTOR_POINTER = 224;
    private static final int MASK = 296;
    private static final int VECTORS = 448;
    private static final int ALIGNMENT = 64;

    private static final short USER_CODE_SEGMENT = 0x33;
    private static final int ACTION_FLAGS = 8;
    private static final long SA_NODEFER = 0x40000000;

    /** A handler that uses more of the stack than this is not found. */
    private static final int MAX_HANDLER_BYTES = 20 << 10;

    private final TracedProcess process;
    private final TreeMap<Long, Vma> mappingsByStart = new TreeMap<>();

    SignalFrames(TracedProcess process, List<Vma> mappings) {
        this.process = process;
        mappings.forEach(mapping -> mappingsByStart.put(mapping.start(), mapping));
    }

    /** A frame on a stack. Its handler may have returned long ago. */
    record Frame(long returnAddress, long signalMask) {
        /** A handler blocks its signal while it runs, unless it has the flag SA_NODEFER. */
        boolean isInUseUnder(long currentMask) {
            return (currentMask & ~signalMask) != 0;
        }
    }

    /**
     * Describes a handler that keeps a stopped process from arriving at or leaving this node. Always empty if the node
     * has the vdso that the program expects.
     */
    public static Optional<String> findObstacle(TracedProcess process, ProcessImage image, HomeVdso vdso) {
        if (vdso.isNative()) {
            return Optional.empty();
        }
        SignalFrames frames = new SignalFrames(process, image.mappings());
        boolean blocksNothing = hasHandlerThatBlocksNothing(image.signalActions());
        return image.threads().stream()
                .filter(thread ->
                        frames
                                .returnAddresses(thread.registers().rsp(), blocksNothing ? -1 : thread.signalMask())
                                .stream()
                                .anyMatch(frames::isInAVdso))
                .findFirst()
                .map(thread -> "thread " + thread.tid()
                        + " is in a signal handler that would return into the vdso of another kernel");
    }

    /** The mappings of an image lack the vdso of a host whose kernel differs from that of the home node. */
    private boolean isInAVdso(long address) {
        return mappingAt(address).map(Vma::kernelOwned).orElse(true);
    }

    /** Leaves out the handlers of crashes. Many have this flag, and they interrupt no correct call of the vdso. */
    static boolean hasHandlerThatBlocksNothing(byte[] signalActions) {
        ByteBuffer actions = ByteBuffer.wrap(signalActions).order(ByteOrder.LITTLE_ENDIAN);
        return IntStream.range(0, signalActions.length / ProcessImage.SIGACTION_BYTES)
                .filter(i -> !Signals.dumpsCoreByDefault(i + 1))
                .anyMatch(i -> (actions.getLong(i * ProcessImage.SIGACTION_BYTES + ACTION_FLAGS) & SA_NODEFER) != 0);
    }

    /** Returns the addresses to which the running handlers of a stopped thread will return. */
    List<Long> returnAddresses(long stackPointer, long signalMask) {
        if (signalMask == 0) {
            return List.of();
        }
        return find(readStack(stackPointer), stackPointer).stream()
                .filter(frame -> frame.isInUseUnder(signalMask))
                .map(Frame::returnAddress)
                .toList();
    }

    private Optional<Vma> mappingAt(long address) {
        return Optional.ofNullable(mappingsByStart.floorEntry(address))
                .map(Map.Entry::getValue)
                .filter(mapping -> address < mapping.end());
    }

    private byte[] readStack(long top) {
        long bytes = mappingAt(top)
                .filter(Vma::writable)
                .map(stack -> Math.min(stack.end() - top, MAX_HANDLER_BYTES))
                .orElse(0L);
        try {
            return process.memory().read(process.pid(), top, (int) bytes);
        } catch (KernelException unreadable) { // such as a guard page that /proc/PID/maps does not show
            return new byte[0];
        }
    }

    /** Returns the frames in a piece of a stack that begins at an address. */
    static List<Frame> find(byte[] stack, long address) {
        ByteBuffer words = ByteBuffer.wrap(stack).order(ByteOrder.LITTLE_ENDIAN);
        List<Frame> frames = new ArrayList<>();
        for (int at = (int) (-address & (ALIGNMENT - 1)); at + VECTORS <= stack.length; at += ALIGNMENT) {
            if (words.getLong(at + VECTOR_POINTER) == address + at + VECTORS
                    && words.getShort(at + CODE_SEGMENT) == USER_CODE_SEGMENT) {
                frames.add(new Frame(words.getLong(at + RIP), words.getLong(at + MASK)));
            }
        }
        return frames;
    }
}
