package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.MapFlags.MAP_SHARED;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.work.SystemWork;

/** The memory of an io_uring of libuv's size, mapped into the runtime (io_uring_setup(2)). */
public final class RingMemory implements AutoCloseable {
    public static final int ENTRIES = 256;
    public static final int SETUP_BYTES = 120;
    public static final int QUEUES_BYTES = 12 << 10;
    public static final int REQUESTS_BYTES = 16 << 10;
    public static final long REQUESTS_OFFSET = 0x1000_0000;

    /** The places in struct io_uring_params that have the offsets of these fields. */
    private static final int SUBMISSION_HEAD = 40;

    private static final int SUBMISSION_TAIL = 44;
    private static final int SUBMISSION_ENTRIES = 52;
    private static final int SUBMISSION_ARRAY = 64;
    private static final int COMPLETION_HEAD = 80;
    private static final int COMPLETION_TAIL = 84;
    private static final int COMPLETION_ENTRIES = 92;

    private static final int NO_OPERATION = 0;
    private static final int EPOLL_CTL = 29;
    private static final int GET_EVENTS = 1;

    private final int fd;
    private final ByteBuffer parameters;
    private final long queuesAddress;
    private final long requestsAddress;
    private final ByteBuffer queues;
    private final ByteBuffer requests;

    private RingMemory(int fd, ByteBuffer parameters) {
        this.fd = fd;
        this.parameters = parameters;
        queuesAddress = map(fd, 0, QUEUES_BYTES);
        try {
            requestsAddress = map(fd, REQUESTS_OFFSET, REQUESTS_BYTES);
        } catch (RuntimeException e) {
            Kernel.call(Nr.MUNMAP, queuesAddress, QUEUES_BYTES);
            throw e;
        }
        queues = NativeMemory.bufferAt(queuesAddress, QUEUES_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        requests = NativeMemory.bufferAt(requestsAddress, REQUESTS_BYTES);
    }

    /** Maps a ring. Only the creator of a ring learns the offsets of its fields, so they come from a further ring. */
    public static RingMemory ofThisKernel(int fd) {
        ByteBuffer parameters = struct(SETUP_BYTES);
        onOwnThread(() ->
                Descriptors.close(RUNTIME.require("creating an io_uring", Nr.IO_URING_SETUP, ENTRIES, parameters)));
        return new RingMemory(fd, parameters);
    }

    /** When a ring is closed, the kernel interrupts the system calls of each thread that has used it. */
    private static void onOwnThread(Runnable work) {
        CompletableFuture.runAsync(work, task -> SystemWork.INSTANCE.start("io_uring", task))
                .join();
    }

    private static long map(int fd, long offset, int bytes) {
        return Kernel.check(
                Kernel.call(Nr.MMAP, 0, bytes, Vma.READ | Vma.WRITE, MAP_SHARED, fd, offset), "mapping an io_uring");
    }

    private int get(int field) {
        return queues.getInt(parameters.getInt(field));
    }

    /** Returns the number of requests that the kernel has taken. */
    public long submitted() {
        return Integer.toUnsignedLong(get(SUBMISSION_HEAD));
    }

    /** Returns whether each request has had its completion. */
    public boolean isIdle() {
        return get(SUBMISSION_HEAD) == get(COMPLETION_TAIL);
    }

    /** Returns whether the ring has libuv's sizes, and no other request than epoll_ctl(2) among its latest 256. */
    public boolean onlyControlsEpoll() {
        return get(SUBMISSION_ENTRIES) == ENTRIES
                && get(COMPLETION_ENTRIES) == 2 * ENTRIES
                && IntStream.range(0, ENTRIES)
                        .map(i -> requests.get(i * (REQUESTS_BYTES / ENTRIES)))
                        .allMatch(operation -> operation == EPOLL_CTL || operation == NO_OPERATION);
    }

    public byte[] layout() {
        return bytesOf(parameters.slice(SUBMISSION_HEAD, SETUP_BYTES - SUBMISSION_HEAD));
    }

    public byte[] queues() {
        return bytesOf(queues);
    }

    public byte[] requests() {
        return bytesOf(requests);
    }

    private static byte[] bytesOf(ByteBuffer memory) {
        byte[] bytes = new byte[memory.capacity()];
        memory.get(0, bytes);
        return bytes;
    }

    /** Gives a new ring the state of an idle one. */
    public void restore(byte[] oldLayout, byte[] oldQueues, byte[] oldRequests) {
        if (!Arrays.equals(oldLayout, layout())) {
            throw new IllegalStateException("the kernel of this node has another layout of io_uring; choose a node with"
                    + " the job's former kernel");
        }
        int submitted = ByteBuffer.wrap(oldQueues).order(queues.order()).getInt(parameters.getInt(SUBMISSION_HEAD));
        onOwnThread(() -> submitEmptyRequests(submitted));
        queues.put(0, oldQueues);
        requests.put(0, oldRequests);
        // A ring with IORING_SETUP_NO_SQARRAY has no array. It behaves as if each index stood for itself.
        int array = parameters.getInt(SUBMISSION_ARRAY);
        if (IntStream.range(0, ENTRIES).allMatch(i -> queues.getInt(array + i * Integer.BYTES) == 0)) {
            IntStream.range(0, ENTRIES).forEach(i -> queues.putInt(array + i * Integer.BYTES, i));
        }
    }

    /** The kernel has its own copies of the counters, which no call can set. */
    private void submitEmptyRequests(int count) {
        for (int done = 0; done < count; done += ENTRIES) {
            int batch = Math.min(ENTRIES, count - done);
            queues.putInt(parameters.getInt(SUBMISSION_TAIL), done + batch);
            long taken = Kernel.check(
                    Kernel.call(Nr.IO_URING_ENTER, fd, batch, batch, GET_EVENTS, 0, 0), "restoring an io_uring");
            if (taken != batch || !isIdle()) {
                throw new IllegalStateException("a new io_uring has not completed its empty requests");
            }
            queues.putInt(parameters.getInt(COMPLETION_HEAD), done + batch);
        }
    }

    @Override
    public void close() {
        Kernel.call(Nr.MUNMAP, queuesAddress, QUEUES_BYTES);
        Kernel.call(Nr.MUNMAP, requestsAddress, REQUESTS_BYTES);
    }
}
