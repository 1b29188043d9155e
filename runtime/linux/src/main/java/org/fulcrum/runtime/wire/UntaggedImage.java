package org.fulcrum.runtime.wire;

import java.util.List;
import org.fulcrum.postal.codec.FrameException;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessSettings;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.Vma;

/** Decodes images without sections. Versions 2 and 3 of the journal contain such images. */
public final class UntaggedImage {
    private UntaggedImage() {}

    /**
     * Decodes an image from the journal.
     *
     * @param withScheduling whether the image contains the scheduling settings of the threads, as in version 3
     */
    public static ProcessImage ofJournal(FrameReader r, boolean withScheduling) throws FrameException {
        ProcessImage image = read(r, withScheduling).image();
        r.requireEnd();
        return image;
    }

    private static CapturedProcess read(FrameReader r, boolean withScheduling) throws FrameException {
        int pid = r.int32();
        long base = r.int64();
        int slots = r.int32();
        List<ThreadImage> threads = ImageFields.threads(r);
        List<Vma> mappings = ImageFields.mappings(r);
        byte[] actions = r.bytes(Wire.MAX_BLOCK_BYTES);
        List<Long> memoryMap = ImageFields.addresses(r);
        byte[] auxv = r.bytes(Wire.MAX_BLOCK_BYTES);
        List<byte[]> pending = ImageFields.blocks(r);
        String name = r.string(Wire.MAX_TEXT_BYTES);
        PageRuns runs = pageRuns(r);
        List<Vma> whole = ImageFields.mappings(r);
        ProcessImage image = new ProcessImage(
                pid,
                base,
                slots,
                withScheduling ? ImageFields.withScheduling(r, threads) : threads,
                mappings,
                actions,
                memoryMap,
                auxv,
                pending,
                name,
                withScheduling ? r.int64() : 0,
                List.of(),
                List.of(),
                ProcessSettings.NONE);
        return new CapturedProcess(image, runs, whole);
    }

    private static PageRuns pageRuns(FrameReader r) throws FrameException {
        try {
            return PageRuns.of(ImageFields.runs(r).toArray(PageRun[]::new));
        } catch (IllegalArgumentException e) {
            throw ImageFields.invalidPages(e);
        }
    }
}
