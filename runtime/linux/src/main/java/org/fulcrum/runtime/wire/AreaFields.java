package org.fulcrum.runtime.wire;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.postal.codec.FrameException;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.postal.codec.FrameWriter;
import org.fulcrum.runtime.platform.AreaPages;
import org.fulcrum.runtime.platform.MemoryArea;
import org.fulcrum.runtime.platform.PageRuns;

/** Encodes and decodes {@link AreaPages}. */
public final class AreaFields {
    private AreaFields() {}

    public static FrameWriter write(FrameWriter w, AreaPages pages) {
        w.putInt(pages.areas().size());
        pages.areas()
                .forEach(area -> w.putLong(area.start()).putLong(area.end()).putInt(area.flags()));
        return w.putBytes(pages.pages().encoded());
    }

    /** Refuses areas and pages that are not sorted, and pages outside of the areas. */
    public static AreaPages read(FrameReader r) throws FrameException {
        int count = r.int32();
        if (count > MemoryArea.MAX_COUNT) {
            throw invalid("there are more than " + MemoryArea.MAX_COUNT + " areas");
        }
        List<MemoryArea> areas = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            MemoryArea area = new MemoryArea(r.int64(), r.int64(), r.int32());
            if (area.start() < (i == 0 ? 0 : areas.getLast().end()) || area.end() <= area.start()) {
                throw invalid("the areas are not sorted");
            }
            areas.add(area);
        }
        try {
            PageRuns pages = PageRuns.decode(r.bytes(ImageCodec.MAX_BYTES));
            if (!pages.isSorted() || pages.minus(MemoryArea.allPages(areas)).count() > 0) {
                throw invalid("the pages do not fit their areas");
            }
            return new AreaPages(areas, pages);
        } catch (IllegalArgumentException e) {
            throw ImageFields.invalidPages(e);
        }
    }

    private static FrameException invalid(String problem) {
        return new FrameException(FrameException.Problem.BAD_VALUE, problem);
    }
}
