package org.fulcrum.runtime.linux.body;

import java.util.Set;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.files.BodyFiles;
import org.fulcrum.runtime.linux.memory.EarlyMappings;
import org.fulcrum.runtime.linux.state.SignalRequeue;
import org.fulcrum.runtime.linux.state.ThreadRebuild;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessOutline;

/**
 * Gives an empty body its scratch region, its mappings of files and its threads while the program still runs elsewhere.
 * In the pause, corrects what the program has changed since. Confined to the tracer thread.
 */
final class EarlyBody {
    private final TracedProcess process;
    private final EarlyMappings mappings;

    EarlyBody(TracedProcess process, BodyFiles files) {
        this.process = process;
        mappings = new EarlyMappings(process, files);
    }

    void build(ProcessOutline outline) {
        createScratch(outline.scratchBase(), ParasiteLayout.BODY_SLOTS);
        mappings.create(outline.files());
        ThreadRebuild.registerBarriers(process);
        ThreadRebuild.create(process, outline.tids());
    }

    /** Lets the body execute single calls, also without an outline. */
    void allowCalls() {
        if (process.injection().scratch() == 0) {
            process.injectInVdso();
        }
    }

    private void createScratch(long base, int slots) {
        process.injectInVdso();
        process.createScratch(base, slots);
        ThreadRebuild.unregisterSequence(process, process.leader());
    }

    /** Gives the body the scratch region of an image, and ends the threads that the image lacks. */
    EarlyMappings adaptTo(ProcessImage image) {
        Set<Integer> tids = image.tids();
        process.threads().stream()
                .filter(tid -> tid != process.leader() && !tids.contains(tid))
                .forEach(process::endThread);
        int slots = SignalRequeue.requiredSlots(image);
        long scratch = process.injection().scratch();
        if (scratch != image.scratchBase() || slots != ParasiteLayout.BODY_SLOTS) {
            if (scratch != 0) {
                mappings.remove(); // one of them may lie where the new region must be
                process.removeScratch();
            }
            createScratch(image.scratchBase(), slots);
        }
        return mappings;
    }
}
