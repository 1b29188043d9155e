package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.memory.RingMemory;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.platform.Numbered;
import org.fulcrum.runtime.platform.Vma;

/**
 * The io_uring with which libuv batches its calls of epoll_ctl(2), between two batches. Other rings are refused,
 * because the kernel shows neither their running requests nor all of their settings.
 *
 * @param inode identifies the ring's mappings
 * @param layout the offsets in {@code queues}, which depend on the kernel
 * @param queues the counters and the completions
 * @param requests the submission entries
 */
@Numbered(19)
public record IdleRing(
        @Numbered(1) long inode,
        @Numbered(2) byte[] layout,
        @Numbered(3) byte[] queues,
        @Numbered(4) byte[] requests) implements Holding {
    /** The counters of a new ring rise only by requests, which take about 0.1 µs each. */
    private static final long MAX_REQUESTS = 1 << 26;

    private static final int REGISTER_EVENTFD = 4;

    static IdleRing read(Description ring, HoldingReader job) throws Unmovable {
        if (job.scope().staysOnNode()) {
            throw refusal("is an io_uring, through which the job could change files unseen")
                    .withRemedy("start the job with --protect, and without FULCRUM_IO_URING");
        }
        if (!hasShapeOfLibuv(ring) || hasRegistrations(ring)) {
            throw inUse();
        }
        if (ring.holders().size() > 1) { // as between fork(2) and execve(2)
            throw new Unmovable(Obstacle.BUSY, "is an io_uring that has several descriptors");
        }
        try (RingMemory memory = RingMemory.ofThisKernel(ring.fd())) {
            if (!memory.onlyControlsEpoll()) {
                throw inUse();
            }
            if (hasKernelThread(ring.first().pid())) {
                throw refusal("is an io_uring with a thread of the kernel");
            }
            if (memory.submitted() > MAX_REQUESTS) {
                throw refusal("is an io_uring that has served more than " + MAX_REQUESTS + " requests");
            }
            if (job.scope().isFrozen() && !memory.isIdle()) {
                throw new Unmovable(Obstacle.BUSY, "has a running request");
            }
            return new IdleRing(ring.status().inode(), memory.layout(), memory.queues(), memory.requests());
        }
    }

    private static Unmovable inUse() {
        return refusal("is an io_uring that does more than libuv's event loop")
                .withRemedy("turn io_uring off in the program");
    }

    private static Unmovable refusal(String text) {
        return new Unmovable(ObstacleKind.IO_URING, text);
    }

    /** An unused ring has no request that would identify it. */
    private static boolean hasShapeOfLibuv(Description ring) throws Unmovable {
        int pid = ring.first().pid();
        try {
            return ProcFs.mappings(pid).stream()
                            .filter(v ->
                                    v.ioUring() && v.inode() == ring.status().inode())
                            .map(v -> List.of(v.offset(), v.length()))
                            .collect(Collectors.toSet())
                            .equals(Set.of(
                                    List.of(0L, (long) RingMemory.QUEUES_BYTES),
                                    List.of(RingMemory.REQUESTS_OFFSET, (long) RingMemory.REQUESTS_BYTES)))
                    && Holder.allOf(pid).stream().anyMatch(other -> other.link().equals("anon_inode:[eventpoll]"));
        } catch (IOException ended) {
            throw new Unmovable(Obstacle.BUSY, "belongs to a process that is ending");
        }
    }

    /** The kernel checks the invalid eventfd last: after a registered one, a single issuer and restrictions. */
    private static boolean hasRegistrations(Description ring) {
        Holder holder = ring.first();
        return holder.info("UserFiles", 10) != 0
                || holder.info("UserBufs", 10) != 0
                || holder.info("SqThread", 10) > 0
                || RUNTIME.call(Nr.IO_URING_REGISTER, ring.fd(), REGISTER_EVENTFD, ints(-1), 1) != -Errno.EBADF;
    }

    private static boolean hasKernelThread(int pid) {
        return ProcFs.threads(pid).stream()
                .anyMatch(tid -> ProcFs.text(tid, "comm").orElse("").startsWith("iou-"));
    }

    /** Returns whether a mapping shows this ring. */
    public boolean isBehind(Vma mapping) {
        return mapping.ioUring() && mapping.inode() == inode;
    }

    /** Creates the ring in its process, because no socket can carry one. Returns the process's descriptor. */
    public int createIn(SystemCalls process, int pid) {
        int fd = process.require(
                "creating an io_uring",
                Nr.IO_URING_SETUP,
                RingMemory.ENTRIES,
                SystemCalls.struct(RingMemory.SETUP_BYTES));
        try (DescriptorPool pool = new DescriptorPool();
                RingMemory memory = RingMemory.ofThisKernel(pool.add(
                        Descriptors.copyFromProcess(pool.add(ProcessId.of(pid).open()), fd)))) {
            memory.restore(layout, queues, requests);
        }
        return fd;
    }

    @Override
    public int create(int flags, HoldingBuilder job) {
        return -1;
    }
}
