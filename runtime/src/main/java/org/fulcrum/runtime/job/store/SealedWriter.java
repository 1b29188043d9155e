package org.fulcrum.runtime.job.store;

import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_EXCL;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import org.fulcrum.runtime.job.image.Content;
import org.fulcrum.runtime.job.image.Entries;
import org.fulcrum.runtime.job.image.ImageWriter;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.crypto.GcmContext;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.PageRun;

/** Writes an image into a file of sealed blocks. */
public final class SealedWriter implements ImageWriter, AutoCloseable {
    private static final int ROOM_BYTES = BlockFile.BLOCK_BYTES - GcmContext.TAG_BYTES - BlockSeal.ITEM_HEAD_BYTES;

    private final byte[] key = new byte[BlockSeal.KEY_BYTES];
    private final BlockSeal seal;
    private final BlockFile file;
    private final BlockObserver observer;
    private NativeMemory block;
    private long number;
    private int position;
    private byte[] descriptionHash = new byte[0];

    SealedWriter(UserAgent agent, String path, BlockObserver observer) throws IOException {
        this.observer = observer;
        new SecureRandom().nextBytes(key);
        seal = new BlockSeal(key);
        file = new BlockFile(agent, path, O_WRONLY | O_CREAT | O_EXCL);
        block = file.buffer(0);
    }

    @Override
    public void writeRecord(String name, byte[] bytes) throws IOException {
        if (name.equals(Entries.DESCRIPTION)) {
            descriptionHash = BlockSeal.hash(bytes);
        }
        writeContent(name, new Content() {
            @Override
            public long size() {
                return bytes.length;
            }

            @Override
            public Iterable<PageRun> ranges() {
                return List.of(new PageRun(0, bytes.length));
            }

            @Override
            public int read(long offset, long address, int length) {
                NativeMemory.bufferAt(address, length).put(bytes, (int) offset, length);
                return length;
            }
        });
    }

    @Override
    public void writeContent(String name, Content content) throws IOException {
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
        seal.seal(block, number, bytes);
        file.start(true, number, bytes);
    }

    /** Waits until the image is on the disk, and returns what opens it. */
    public StoredJob.Seal finish() {
        int bytes = (int)
                (Math.ceilDiv(position + BlockSeal.ITEM_HEAD_BYTES + GcmContext.TAG_BYTES, PAGE_BYTES) * PAGE_BYTES);
        endBlock(bytes);
        file.sync();
        return new StoredJob.Seal(key, number * BlockFile.BLOCK_BYTES + bytes, descriptionHash);
    }

    @Override
    public void close() {
        file.close();
    }
}
