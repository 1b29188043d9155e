package org.fulcrum.runtime.linux.pages;

import java.util.Map;
import org.fulcrum.runtime.platform.AreaPages;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;

/**
 * The pages of a frozen process.
 *
 * @param unsent pages that must travel in the pause
 * @param kept pages whose current content the target already has
 */
public record PageSelection(PageRuns unsent, AreaPages kept) {
    /** Selects the pages of one frozen process. */
    public interface Selector {
        /** Selects all pages. */
        Selector ALL = (pid, image, whole) ->
                new PageSelection(PageScan.changedPages(pid, image.mappings(), whole), AreaPages.NONE);

        /** Scans the process. {@code whole} has the meaning that it has in {@link PageScan#changedPages}. */
        PageSelection select(int pid, ProcessImage image, Map<Vma, Long> whole);
    }
}
