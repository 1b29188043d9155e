package org.fulcrum.runtime.guest.link;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.Wire;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes commands of the home node that take a long time. The commands run one after another, in the order of
 * arrival, while another thread continues to read the stream. The order matters: a body that must stop and then resume
 * must not end up stopped. Thread-safe.
 */
public final class CommandQueue {
    private static final Logger LOG = LoggerFactory.getLogger(CommandQueue.class);

    /** A thread waits this long for its next job. Starting a thread takes longer than a forwarded call. */
    private static final long WORKER_IDLE_MILLIS = 200;

    private final LinkedBody guest;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private final Executor workers;
    private boolean working;

    /**
     * A command of the home node. Its answer is sent over the same stream with the same number, because a restarted
     * home node does not know the command.
     *
     * @param stream stream on which the command arrived
     * @param number sequence number of the command's frame; 0 if the home node does not wait for an answer
     */
    public record HomeCommand(FrameStream stream, long number) {
        public void answer(int type, byte[] payload) throws IOException {
            stream.send(type, number, payload);
        }
    }

    /** The work of a command. */
    public interface Job {
        void run() throws IOException;
    }

    public CommandQueue(LinkedBody guest) {
        this.guest = guest;
        workers = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                WORKER_IDLE_MILLIS,
                TimeUnit.MILLISECONDS,
                new SynchronousQueue<>(),
                task -> Thread.ofPlatform()
                        .daemon()
                        .name("commands " + guest.key())
                        .unstarted(task));
    }

    /** Executes a command after all earlier commands. If the command fails, reports the failure to the home node. */
    public synchronized void enqueue(String name, HomeCommand command, Job job) {
        waiting.add(() -> attempt(name, command, job));
        try {
            if (!working) {
                workers.execute(this::work);
                working = true;
            }
        } catch (OutOfMemoryError noThread) {
            waiting.clear();
            reportFailure(command, name + ": " + Failures.describe(noThread));
        }
    }

    private void work() {
        for (Runnable next = takeNext(); next != null; next = takeNext()) {
            next.run();
        }
    }

    private synchronized @Nullable Runnable takeNext() {
        working = !waiting.isEmpty();
        return waiting.poll();
    }

    /**
     * Executes a job immediately, in parallel with the queued commands. If the job fails, reports the failure to the
     * home node.
     */
    public void runInParallel(String name, FrameStream stream, Job job) {
        workers.execute(() -> attempt(name, new HomeCommand(stream, 0), job));
    }

    /** Executes a command on the caller's thread. If the command fails, reports the failure to the home node. */
    public void attempt(String name, HomeCommand command, Job job) {
        try {
            job.run();
        } catch (IOException | RuntimeException | Error e) {
            LOG.debug("{} of {} failed", name, guest.key(), e);
            reportFailure(command, name + ": " + Failures.describe(e));
        }
    }

    /**
     * Waits for a result.
     *
     * @param millis timeout in milliseconds
     * @param failure error message if there is no result
     */
    public static <T> T await(CompletableFuture<T> future, long millis, String failure) throws IOException {
        try {
            return future.get(millis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException(failure + " within " + millis + " ms", e);
        } catch (ExecutionException e) {
            throw new IOException(failure, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Reports to the home node that a command failed. */
    public void reportFailure(HomeCommand command, String text) {
        try {
            command.answer(Frames.FAILED, Wire.text(text));
        } catch (IOException e) {
            if (!guest.isComplete()) {
                guest.close();
            }
        }
    }
}
