package org.fulcrum.runtime.capture;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.fulcrum.runtime.linux.pages.PageSelection;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.wire.MissingFiles;

/** Collects everything that the target of a move needs before the pages. */
public final class CaptureSequence {
    private CaptureSequence() {}

    /**
     * Captures a process. If the move fails afterwards, the caller must restore the threads and unseal the mailbox.
     *
     * @param missingFiles returns the paths of those mapped files that the target lacks
     */
    public static CapturedProcess capture(
            StoppedProcess process,
            Function<List<Vma>, Collection<String>> missingFiles,
            PageSelection.Selector selector) {
        ProcessImage actual = process.readImage();
        ProcessImage image = process.forTarget(actual);
        process.sealMailbox(); // must precede the page scan: senders no longer write to a sealed mailbox
        List<Vma> mappings = image.mappings();
        Map<Vma, Long> whole = MissingFiles.wholeMappings(process.localPid(), mappings, missingFiles.apply(mappings));
        PageSelection pages =
                selector.select(process.localPid(), image.with(process.withContent(actual, image)), whole);
        return new CapturedProcess(
                image, pages.unsent(), List.copyOf(whole.keySet()), process.usage(image), pages.kept());
    }
}
