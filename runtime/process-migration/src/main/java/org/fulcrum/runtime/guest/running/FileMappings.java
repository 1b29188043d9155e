package org.fulcrum.runtime.guest.running;

import static org.fulcrum.runtime.abi.MapFlags.MAP_32BIT;
import static org.fulcrum.runtime.abi.MapFlags.MAP_FIXED;
import static org.fulcrum.runtime.abi.MapFlags.MAP_FIXED_NOREPLACE;
import static org.fulcrum.runtime.abi.MapFlags.MAP_PRIVATE;
import static org.fulcrum.runtime.abi.MapFlags.MAP_SHARED;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.guest.link.CommandQueue;
import org.fulcrum.runtime.guest.marshal.OutBuffers;
import org.fulcrum.runtime.guest.marshal.RequestFrame;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.linux.body.Body;
import org.fulcrum.runtime.linux.body.BodyMappings;
import org.fulcrum.runtime.linux.files.UserFiles;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.CallLayout;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.wire.Wire;

/**
 * Maps files for a program that runs on this node. The descriptor of the file is on the home node. So the home node
 * maps the file into the deputy, at the same address, and sends the identity of the file. If this node has the same
 * file, the body maps it. Otherwise, the contents are copied from the home node into private memory, up to 64 MiB per
 * mapping.
 *
 * <p>The program returns to its home node for a larger copy, and for a shared mapping of a file that may be written.
 * Thread-safe.
 */
final class FileMappings implements CallHandler {
    private static final long MAX_COPY_BYTES = 64L << 20;

    /** The type of the mapping, and flags that files do not support: MAP_GROWSDOWN and MAP_HUGETLB. */
    private static final int KIND_BITS = 0xf | 0x100 | 0x4_0000;

    /** Results of steps on the tracer thread that are no results for the program. */
    private static final long STOPPED = Long.MIN_VALUE;

    private static final long UNAVAILABLE = Long.MIN_VALUE + 1;

    private final BodyContext context;
    private final Body body;
    private final BodyMappings mappings;
    private final CommandQueue commands;
    private final UserFiles files;
    private final MappingWatch watch;

    /** The body's descriptors of incomplete copies, by the notification of their call. */
    private final Map<Long, Long> copies = new ConcurrentHashMap<>();

    /**
     * Creates the mappings of one body.
     *
     * @param files tests whether this node has the same file
     */
    FileMappings(BodyContext context, CommandQueue commands, UserFiles files, MappingWatch watch) {
        this.watch = watch;
        this.context = context;
        body = context.body();
        mappings = new BodyMappings(body);
        this.commands = commands;
        this.files = files;
    }

    /** Returns whether a call maps a file privately or only for reading. */
    private static boolean canMap(long[] arguments) {
        long kind = arguments[3] & KIND_BITS;
        return kind == MAP_PRIVATE || kind == MAP_SHARED && (arguments[2] & Vma.WRITE) == 0;
    }

    /** Reserves addresses, unless the program itself has chosen them, and asks the home node to map the file. */
    @Override
    public boolean onCall(BodyCall taken) throws IOException {
        long[] arguments = taken.arguments();
        if (!canMap(arguments)) {
            return false;
        }
        PendingCall call = taken.sent(context.threads().homeTidOf(taken.hostTid()), new OutBuffers(), null, null);
        if (isFixed(arguments)) {
            requestMapping(call, arguments[0]);
        } else {
            commands.runInParallel(
                    "mapping of a file",
                    context.home().stream(),
                    () -> requestMapping(call, body.tracer().call(() -> reserve(arguments))));
        }
        return true;
    }

    private void requestMapping(PendingCall call, long address) throws IOException {
        if (Kernel.failed(address) || address == STOPPED) {
            answer(call, address);
            return;
        }
        long[] arguments = call.arguments().clone();
        arguments[0] = address;
        watch.beginMapping(call.hostTid(), address, address + mappedBytes(call));
        send(call.withArguments(arguments), CallLayout.MAP_FILE, arguments);
    }

    private void send(PendingCall call, int pseudoCall, long[] arguments) throws IOException {
        RequestFrame frame = new RequestFrame(body.localPid());
        frame.begin(arguments);
        long length = frame.finish(call.homeTid(), pseudoCall);
        context.home().sendCall(context.pendingCalls().register(call), frame.memory(), (int) length);
    }

    @Override
    public boolean onResult(PendingCall call, CallResult answer) throws IOException {
        long result = answer.value();
        int flags = answer.flags();
        byte[] buffer = answer.firstBuffer();
        commands.runInParallel("mapping of a file", context.home().stream(), () -> {
            if ((flags & CallLayout.MAPPED_FILE) != 0) {
                mapOrCopy(call, Wire.fileIdentity(new FrameReader(buffer)));
            } else if ((flags & CallLayout.MAPPING_PART) != 0) {
                storePart(call, result, buffer);
            } else {
                // ENOMEM: the runtime's memory in the deputy counts towards the program's limits.
                finish(call, result < 0 && result != -Errno.ENOMEM ? result : UNAVAILABLE);
            }
        });
        return true;
    }

    private void mapOrCopy(PendingCall call, FileIdentity file) throws IOException {
        long[] arguments = call.arguments();
        long mapped = mapLocalFile(call, file);
        if (mapped == UNAVAILABLE && arguments[1] <= MAX_COPY_BYTES) {
            mapped = change(() -> beginCopy(call, file));
            if (mapped >= 0) {
                requestPart(call, 0, files.compare(file) == FileIdentity.Match.UNDECIDED);
                return;
            }
        }
        finish(call, mapped);
    }

    private long mapLocalFile(PendingCall call, FileIdentity file) {
        int opened = files.openIfSame(file);
        if (opened < 0) {
            return UNAVAILABLE;
        }
        try {
            return change(() -> {
                long fd = context.notifications().addDescriptor(call.notification(), opened);
                if (Kernel.failed(fd)) {
                    return fd;
                }
                long mapped = mappings.map(fd, call.arguments());
                mappings.close(fd);
                return mapped;
            });
        } finally {
            Descriptors.close(opened);
        }
    }

    private long beginCopy(PendingCall call, FileIdentity file) {
        closeCopy(call); // after a restart of the home node's runtime, the call begins again
        long fd = mappings.createCopy(file.path(), call.arguments()[5] + mappedBytes(call));
        if (!Kernel.failed(fd)) {
            copies.put(call.notification(), fd);
        }
        return fd;
    }

    private long copyOf(PendingCall call) {
        return copies.getOrDefault(call.notification(), -1L);
    }

    private void closeCopy(PendingCall call) {
        Optional.ofNullable(copies.remove(call.notification())).ifPresent(mappings::close);
    }

    private static long mappedBytes(PendingCall call) {
        return Math.ceilDiv(call.arguments()[1], PAGE_BYTES) * PAGE_BYTES;
    }

    private void requestPart(PendingCall call, long offset, boolean needsHash) throws IOException {
        long[] arguments = call.arguments().clone();
        arguments[1] = mappedBytes(call);
        arguments[2] = offset;
        arguments[3] = needsHash ? 1 : 0;
        send(call.forNewRequest(call.outs()), CallLayout.READ_MAPPING, arguments);
    }

    private void storePart(PendingCall call, long offset, byte[] part) throws IOException {
        long stored = change(() -> mappings.write(copyOf(call), call.arguments()[5] + offset, part));
        if (stored < 0) {
            finish(call, stored);
        } else if (part.length == CallLayout.MAPPING_PART_BYTES) {
            requestPart(call, offset + part.length, false);
        } else {
            finish(call, change(() -> mappings.map(copyOf(call), call.arguments())));
        }
    }

    /** Changes the body's memory on the tracer thread. Returns the result, {@link #STOPPED} or {@link #UNAVAILABLE}. */
    private long change(LongSupplier step) {
        long result = body.tracer().call(() -> context.residency().isFrozen() ? STOPPED : step.getAsLong());
        return Kernel.failed(result) ? UNAVAILABLE : result;
    }

    /** Answers a call that has reserved addresses. After a failure, releases these addresses. */
    private void finish(PendingCall call, long result) throws IOException {
        if (result < 0 || copies.containsKey(call.notification())) {
            body.tracer().run(() -> {
                closeCopy(call);
                if (result < 0) {
                    release(call.arguments());
                }
            });
        }
        watch.endMapping(call.hostTid(), result >= 0);
        answer(call, result < 0 && context.residency().isFrozen() ? STOPPED : result);
    }

    private void answer(PendingCall call, long result) throws IOException {
        if (result == STOPPED) {
            context.pendingCalls().answerRestart(call.hostTid(), call.notification(), -Errno.ERESTARTNOINTR);
        } else if (result == UNAVAILABLE || result == -Errno.ENOSYS) { // ENOSYS: the home node cannot help
            context.returnForCall(call.hostTid(), call.notification(), "mmap", call.nr(), call.arguments());
        } else {
            context.notifications().answer(call.notification(), result);
        }
    }

    /** Reserves addresses for a mapping. Returns the first address, a negative errno or {@link #STOPPED}. */
    private long reserve(long[] arguments) {
        return context.residency().isFrozen()
                ? STOPPED
                : mappings.reserveAddresses(
                        arguments[0], arguments[1], (int) arguments[3] & (MAP_32BIT | MAP_FIXED_NOREPLACE));
    }

    /** Releases the reserved addresses, because nothing was mapped there. */
    private void release(long[] arguments) {
        if (!isFixed(arguments)) {
            mappings.releaseAddresses(arguments[0], arguments[1]);
        }
    }

    private static boolean isFixed(long[] arguments) {
        return (arguments[3] & MAP_FIXED) != 0;
    }
}
