package org.fulcrum.runtime.job.store;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.image.Content;
import org.fulcrum.runtime.job.image.Entries;
import org.fulcrum.runtime.job.image.ImageReader;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.crypto.GcmContext;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.wire.ImageCodec;

/** Reads an image from a file of sealed blocks. Checks the seal of each block before it uses any byte of the block. */
public final class SealedReader implements ImageReader, AutoCloseable {
    private final StoredJob.Seal expected;
    private final BlockSeal seal;
    private final BlockFile file;
    private final BlockObserver observer;
    private NativeMemory block;
    private long number = -1;
    private int position;
    private int limit;

    private record Item(int kind, int length, long offset, int start) {}

    SealedReader(UserAgent agent, String path, StoredJob.Seal expected, BlockObserver observer) throws IOException {
        this.expected = expected;
        this.observer = observer;
        seal = new BlockSeal(expected.key());
        file = new BlockFile(agent, path, O_RDONLY, 2);
        block = file.buffer(0);
        long size = file.size();
        if (size != expected.fileBytes()) {
            file.close();
            throw damaged("it has " + size + " of " + expected.fileBytes() + " bytes");
        }
        file.start(false, 0, sizeOf(0));
    }

    private static JobRefused damaged(String cause) {
        return new JobRefused(Obstacle.STORAGE, "the image is damaged or was changed: " + cause);
    }

    private int sizeOf(long ofBlock) {
        return Math.clamp(expected.fileBytes() - ofBlock * BlockFile.BLOCK_BYTES, 0, BlockFile.BLOCK_BYTES);
    }

    private void nextBlock() throws IOException {
        int bytes = sizeOf(++number);
        if (bytes <= GcmContext.TAG_BYTES) {
            throw damaged("it ends too early");
        }
        observer.reached(number * BlockFile.BLOCK_BYTES);
        if (sizeOf(number + 1) > 0) {
            file.start(false, number + 1, sizeOf(number + 1));
        } else {
            file.await();
        }
        block = file.buffer(number);
        position = 0;
        limit = 0;
        if (!seal.open(block, number, bytes)) {
            throw damaged("the seal of block " + number + " is wrong");
        }
        limit = bytes - GcmContext.TAG_BYTES;
    }

    private Item nextItem() throws IOException {
        while (position + BlockSeal.ITEM_HEAD_BYTES > limit || block.getInt(position) == 0) {
            nextBlock();
        }
        Item item = new Item(
                block.getInt(position),
                block.getInt(position + Integer.BYTES),
                block.getLong(position + Long.BYTES),
                position + BlockSeal.ITEM_HEAD_BYTES);
        int stored = item.kind == BlockSeal.ZEROS ? 0 : item.length;
        if (item.length < 0 || item.length > BlockSeal.PART_BYTES || stored > limit - item.start) {
            throw damaged("an item of block " + number + " has a wrong length");
        }
        position = item.start + stored;
        return item;
    }

    @Override
    public long readContent(String name, Content.Sink sink) throws IOException {
        Item first = nextItem();
        Entries.require(
                name,
                first.kind == BlockSeal.NAME
                        ? new String(block.get(first.start, first.length), StandardCharsets.UTF_8)
                        : "");
        while (true) {
            Item item = nextItem();
            switch (item.kind) {
                case BlockSeal.BYTES -> sink.write(item.offset, block.at(item.start), item.length);
                case BlockSeal.ZEROS -> sink.write(item.offset, BlockSeal.ZERO_PART.address(), item.length);
                case BlockSeal.END -> {
                    return item.offset;
                }
                default -> throw damaged("block " + number + " has an item of kind " + item.kind);
            }
        }
    }

    @Override
    public byte[] readRecord(String name) throws IOException {
        ByteArrayOutputStream record = new ByteArrayOutputStream();
        long unusedSize = readContent(name, (_, address, length) -> {
            if (record.size() > ImageCodec.MAX_BYTES - length) {
                throw damaged("a record is too large");
            }
            byte[] part = new byte[length];
            NativeMemory.bufferAt(address, length).get(part);
            record.writeBytes(part);
        });
        byte[] bytes = record.toByteArray();
        if (name.equals(Entries.DESCRIPTION)
                && !MessageDigest.isEqual(BlockSeal.hash(bytes), expected.descriptionHash())) {
            throw damaged("its description does not belong to its label");
        }
        return bytes;
    }

    @Override
    public void close() {
        file.close();
    }
}
