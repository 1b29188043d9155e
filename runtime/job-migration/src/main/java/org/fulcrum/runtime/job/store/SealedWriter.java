package org.fulcrum.runtime.job.store;

import static org.fulcrum.runtime.abi.MapFlags.MADV_POPULATE_WRITE;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_EXCL;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.family.MemberWorkers;
import org.fulcrum.runtime.job.image.Content;
import org.fulcrum.runtime.job.image.Entries;
import org.fulcrum.runtime.job.image.ImageWriter;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.crypto.GcmContext;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.PageRun;

/**
 * Writes entries into a file of sealed blocks. A thread of its own seals and writes the blocks, so the caller waits
 * only if all buffers are full. Thread-safe.
 */
public final class SealedWriter implements ImageWriter, AutoCloseable {
    /** One block is filled, one is sealed, and one is written. */
    private static final int MIN_BUFFERS = 3;

    private static final int ROOM_BYTES = BlockFile.BLOCK_BYTES - GcmContext.TAG_BYTES - BlockSeal.ITEM_HEAD_BYTES;

    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("seal image").factory());

    /** Each task starts the write of a block. When a task has ended, the buffer of the previous block is free. */
    private final Deque<CompletableFuture<?>> tasks = new ArrayDeque<>();

    private final int bufferCount;

    /** Holds the tasks back until somebody waits for one. */
    private CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);

    private final byte[] key = new byte[BlockSeal.KEY_BYTES];
    private final BlockSeal seal;
    private final BlockFile file;
    private final BlockObserver observer;
    private NativeMemory block;
    private long number;
    private int position;
    private byte[] descriptionHash = new byte[0];

    /** Creates the file. The buffers need memory only when they are used. */
    SealedWriter(UserAgent agent, String path, long bufferBytes, BlockObserver observer) throws IOException {
        this.observer = observer;
        new SecureRandom().nextBytes(key);
        seal = new BlockSeal(key);
        bufferCount = (int) Math.max(MIN_BUFFERS, bufferBytes / BlockFile.BLOCK_BYTES);
        file = new BlockFile(agent, path, O_WRONLY | O_CREAT | O_EXCL, bufferCount);
        block = file.buffer(0);
    }

    /** Returns the size of the buffers after {@link #prepare}. */
    public long bufferBytes() {
        return (long) bufferCount * BlockFile.BLOCK_BYTES;
    }

    /**
     * Makes the next writes as short as possible. Empties the buffers, and creates their pages for this many bytes. The
     * thread then rests until the buffers are full, so that it takes no processor from a pause.
     */
    public synchronized void prepare(long bytes) {
        start(file::await);
        awaitTasks(0);
        file.useAllBuffers(number);
        gate = new CompletableFuture<>();
        tasks.add(gate);
        block.clear(position, Math.min(bytes, BlockFile.BLOCK_BYTES - position));
        for (int ahead = 1; ahead < bufferCount && (long) ahead * BlockFile.BLOCK_BYTES < position + bytes; ahead++) {
            NativeMemory next = file.buffer(number + ahead);
            Kernel.call(Nr.MADVISE, next.address(), BlockFile.BLOCK_BYTES, MADV_POPULATE_WRITE);
        }
    }

    /** Waits until all full blocks are on the disk. Otherwise, the disk may be busy with them during a pause. */
    public synchronized void sync() {
        start(file::sync);
        awaitTasks(0);
    }

    /** No task runs after one that has failed. */
    private void start(Runnable task) {
        CompletableFuture<?> previous = tasks.isEmpty() ? CompletableFuture.completedFuture(true) : tasks.getLast();
        tasks.add(previous.thenRunAsync(task, thread));
    }

    private void awaitTasks(int maxOpen) {
        while (tasks.size() > maxOpen || !tasks.isEmpty() && tasks.getFirst().isDone()) {
            gate.complete(true);
            MemberWorkers.await(tasks.getFirst());
            tasks.removeFirst();
        }
    }

    @Override
    public synchronized void writeRecord(String name, byte[] bytes) throws IOException {
        if (name.equals(Entries.DESCRIPTION)) {
            descriptionHash = BlockSeal.hash(bytes);
        }
        writeContent(
                name, Content.of(bytes.length, List.of(new PageRun(0, bytes.length)), (offset, address, length) -> {
                    NativeMemory.bufferAt(address, length).put(bytes, (int) offset, length);
                    return length;
                }));
    }

    @Override
    public synchronized void writeContent(String name, Content content) throws IOException {
        if (thread.isShutdown()) {
            throw new IOException("the image is closed");
        }
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        makeRoom(text.length);
        block.put(position + BlockSeal.ITEM_HEAD_BYTES, text, 0, text.length);
        addItem(BlockSeal.NAME, text.length, 0);
        for (PageRun run : content.ranges()) {
            writeRange(content, run);
        }
        makeRoom(0);
        addItem(BlockSeal.END, 0, content.size());
    }

    private void writeRange(Content content, PageRun run) throws IOException {
        for (long offset = run.start(); offset < run.end(); ) {
            int start = makeRoom((int) PAGE_BYTES);
            int wanted = (int)
                    Math.min(Math.min(BlockSeal.PART_BYTES, ROOM_BYTES - start & -PAGE_BYTES), run.end() - offset);
            int got = content.read(offset, block.at(start), wanted);
            boolean isZero = block.buffer()
                    .slice(start, got)
                    .equals(BlockSeal.ZERO_PART.buffer().slice(0, got));
            addItem(isZero ? BlockSeal.ZEROS : BlockSeal.BYTES, got, offset);
            offset = got < wanted ? run.end() : offset + got;
        }
    }

    /** Returns where the bytes of the next item begin. */
    private int makeRoom(int bytes) throws IOException {
        if (position + BlockSeal.ITEM_HEAD_BYTES + bytes > ROOM_BYTES) {
            endBlock(BlockFile.BLOCK_BYTES);
            awaitTasks(file.buffersInUse() - 2);
            block = file.buffer(++number);
            position = 0;
            observer.reached(number * BlockFile.BLOCK_BYTES);
        }
        return position + BlockSeal.ITEM_HEAD_BYTES;
    }

    private void addItem(int kind, int length, long offset) {
        block.putInt(position, kind);
        block.putInt(position + Integer.BYTES, length);
        block.putLong(position + Long.BYTES, offset);
        position += BlockSeal.ITEM_HEAD_BYTES + (kind == BlockSeal.ZEROS ? 0 : length);
    }

    private void endBlock(int bytes) {
        block.clear(position, bytes - position);
        long full = number;
        start(() -> {
            seal.seal(file.buffer(full), full, bytes);
            file.start(true, full, bytes);
        });
    }

    /** Waits until the image is on the disk, and returns what opens it. */
    public synchronized StoredJob.Seal finish() {
        int bytes = (int)
                (Math.ceilDiv(position + BlockSeal.ITEM_HEAD_BYTES + GcmContext.TAG_BYTES, PAGE_BYTES) * PAGE_BYTES);
        endBlock(bytes);
        sync();
        return new StoredJob.Seal(key, number * BlockFile.BLOCK_BYTES + bytes, descriptionHash);
    }

    @Override
    public synchronized void close() {
        if (!thread.isShutdown()) {
            gate.cancel(false);
            tasks.forEach(task -> task.handle((_, _) -> true).join());
            thread.close();
            file.close();
        }
    }
}
