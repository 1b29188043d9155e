package org.fulcrum.runtime.capture;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.linux.pages.PageSelection;
import org.fulcrum.runtime.mailbox.Mailboxes;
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
            ProcessKey key,
            StoppedProcess process,
            Function<List<Vma>, Collection<String>> missingFiles,
            PageSelection.Selector selector) {
        ProcessImage actual = process.readImage();
        ProcessImage image = Mailboxes.imageForMove(key, actual);
        process.sealMailbox(); // must precede the page scan: senders no longer write to a sealed mailbox
        List<Vma> mappings = image.mappings();
        Map<Vma, Long> whole = MissingFiles.wholeMappings(process.localPid(), mappings, missingFiles.apply(mappings));
        // The mailboxes of others look like private memory in the image, but must arrive empty.
        List<Vma> withContent = mappings.stream()
                .filter(Set.copyOf(actual.mappings())::contains)
                .toList();
        PageSelection pages = selector.select(process.localPid(), image.with(withContent), whole);
        return new CapturedProcess(
                image, pages.unsent(), List.copyOf(whole.keySet()), process.usage(image), pages.kept());
    }
}
