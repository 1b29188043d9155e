package org.fulcrum.runtime.wire;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.fulcrum.postal.codec.FrameException;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.postal.codec.FrameWriter;
import org.fulcrum.runtime.platform.AreaPages;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessOutline;
import org.fulcrum.runtime.platform.ProcessSettings;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.Vma;

/** Encodes and decodes the image of a process as tagged sections, for moves and for the journal. Thread-safe. */
public final class ImageCodec {
    /** Max size of an encoded image, in bytes. The limits of a program keep its image below this size. */
    public static final int MAX_BYTES = 256 << 20;

    private ImageCodec() {}

    /** Encodes a captured process for a move. */
    public static byte[] capturedProcess(CapturedProcess captured) {
        ProcessImage image = captured.image();
        Map<ImageSection, Consumer<FrameWriter>> sections = journalSections(image);
        sections.put(ImageSection.TIMERS, w -> ImageFields.timers(w, image.timers()));
        sections.put(ImageSection.OPEN_MEMORY, w -> ImageFields.allOpenMemory(w, image.openMemory()));
        sections.put(ImageSection.SETTINGS, w -> ImageFields.settings(w, image.settings()));
        sections.put(ImageSection.PAGES, w -> {
            w.putBytes(captured.pageRuns().encoded());
            ImageFields.mappings(w, captured.wholeMappings());
        });
        sections.put(ImageSection.USAGE, w -> ImageFields.processUsage(w, captured.usage()));
        if (!captured.kept().areas().isEmpty()) {
            sections.put(ImageSection.KEPT_PAGES, w -> AreaFields.write(w, captured.kept()));
        }
        return ImageSections.encode(sections);
    }

    /** Decodes a captured process that a move has sent. */
    public static CapturedProcess capturedProcess(FrameReader r) throws FrameException {
        ImageSections sections = new ImageSections(r);
        ProcessImage image = readJournalSections(sections)
                .withTimers(ImageFields.timers(sections.open(ImageSection.TIMERS)))
                .withOpenMemory(ImageFields.allOpenMemory(sections.open(ImageSection.OPEN_MEMORY)))
                .withSettings(ImageFields.settings(sections.open(ImageSection.SETTINGS)));
        ProcessUsage usage = sections.has(ImageSection.USAGE)
                ? ImageFields.processUsage(sections.open(ImageSection.USAGE))
                : ProcessUsage.NONE;
        AreaPages kept = sections.has(ImageSection.KEPT_PAGES)
                ? AreaFields.read(sections.open(ImageSection.KEPT_PAGES))
                : AreaPages.NONE;
        FrameReader pages = sections.open(ImageSection.PAGES);
        try {
            return new CapturedProcess(
                    image, PageRuns.decode(pages.bytes(MAX_BYTES)), ImageFields.mappings(pages), usage, kept);
        } catch (IllegalArgumentException e) {
            throw ImageFields.invalidPages(e);
        }
    }

    /**
     * Encodes an image for the journal. Omits the timers, because the home node's kernel still has the timers of the
     * deputy.
     */
    public static byte[] journalImage(ProcessImage image) {
        return ImageSections.encode(journalSections(image));
    }

    /** Decodes an image from the journal. */
    public static ProcessImage journalImage(FrameReader r) throws FrameException {
        return readJournalSections(new ImageSections(r));
    }

    private static Map<ImageSection, Consumer<FrameWriter>> journalSections(ProcessImage image) {
        Map<ImageSection, Consumer<FrameWriter>> sections = new EnumMap<>(ImageSection.class);
        sections.put(ImageSection.PROCESS, w -> {
            w.putInt(image.pid()).putLong(image.scratchBase()).putInt(image.scratchSlots());
            ImageFields.addresses(w, image.memoryMap());
            w.putBytes(image.auxiliaryVector()).putString(image.name()).putLong(image.clockNanos());
        });
        sections.put(ImageSection.THREADS, w -> ImageFields.threads(w, image.threads()));
        sections.put(ImageSection.SCHEDULING, w -> ImageFields.schedulingOf(w, image.threads()));
        sections.put(ImageSection.MAPPINGS, w -> ImageFields.mappings(w, image.mappings()));
        sections.put(ImageSection.SIGNALS, w -> {
            w.putBytes(image.signalActions());
            ImageFields.blocks(w, image.pending());
        });
        return sections;
    }

    private static ProcessImage readJournalSections(ImageSections sections) throws FrameException {
        FrameReader process = sections.open(ImageSection.PROCESS);
        FrameReader signals = sections.open(ImageSection.SIGNALS);
        List<ThreadImage> threads = ImageFields.threads(sections.open(ImageSection.THREADS));
        return new ProcessImage(
                process.int32(),
                process.int64(),
                process.int32(),
                ImageFields.withScheduling(sections.open(ImageSection.SCHEDULING), threads),
                ImageFields.mappings(sections.open(ImageSection.MAPPINGS)),
                signals.bytes(Wire.MAX_BLOCK_BYTES),
                ImageFields.addresses(process),
                process.bytes(Wire.MAX_BLOCK_BYTES),
                ImageFields.blocks(signals),
                process.string(Wire.MAX_TEXT_BYTES),
                process.int64(),
                List.of(),
                List.of(),
                ProcessSettings.NONE);
    }

    /** Encodes the outline of a running program. */
    public static byte[] outline(ProcessOutline outline) {
        FrameWriter w = new FrameWriter(MAX_BYTES).putLong(outline.scratchBase());
        ImageFields.mappings(w, outline.files());
        w.putInt(outline.tids().size());
        outline.tids().forEach(w::putInt);
        return w.payload();
    }

    /** Decodes the outline of a running program. */
    public static ProcessOutline outline(FrameReader r) throws FrameException {
        long scratchBase = r.int64();
        List<Vma> files = ImageFields.mappings(r);
        List<Integer> tids = new ArrayList<>();
        for (int i = Wire.count(r, Integer.BYTES); i > 0; i--) {
            tids.add(r.int32());
        }
        return new ProcessOutline(scratchBase, files, tids);
    }
}
