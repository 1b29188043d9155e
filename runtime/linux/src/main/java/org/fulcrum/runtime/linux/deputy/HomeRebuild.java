package org.fulcrum.runtime.linux.deputy;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.abi.VdsoImage;
import org.fulcrum.runtime.linux.memory.Adoption;
import org.fulcrum.runtime.linux.memory.FileViews;
import org.fulcrum.runtime.linux.memory.MemoryLayout;
import org.fulcrum.runtime.linux.memory.ReadOnlyFiles;
import org.fulcrum.runtime.linux.state.InterruptedWaits;
import org.fulcrum.runtime.linux.state.ProcessRestore;
import org.fulcrum.runtime.linux.state.SettingsCalls;
import org.fulcrum.runtime.linux.state.UnstartedTransfers;
import org.fulcrum.runtime.linux.state.UsageHooks;
import org.fulcrum.runtime.linux.trace.HomeVdso;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.CLibrary;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.Vma;

/**
 * Gives a returning process the memory and the state of its body. {@link HomeProcess} then commits the move and resumes
 * the threads. Confined to the tracer thread.
 */
final class HomeRebuild {
    private final TracedProcess process;
    private final FileViews views;
    private final ReadOnlyFiles readFiles;
    private final UsageHooks usageHooks;
    private final HomeVdso vdso;
    private final MemoryLayout layout;

    /** Creates the memory mappings of the body in the process. */
    HomeRebuild(TracedProcess process, ProcessImage image, PageRuns runs, Adoption adoption, VdsoImage expected) {
        this.process = process;
        List<Vma> deputy = process.mappings();
        views = new FileViews(process, deputy, image.mappings());
        readFiles = new ReadOnlyFiles(process, deputy, image, views);
        // The library is searched now, because the mappings of the body may lack the names of files.
        usageHooks =
                new UsageHooks(process, CLibrary.of(deputy, image.memoryMap().getFirst()));
        vdso = new HomeVdso(process, expected, image.mappings());
        layout = new MemoryLayout(process, image, runs, List.of(), vdso);
        layout.createMappings(Optional.empty(), views, adoption);
        process.forgetVdso();
    }

    /** Returns the layout that receives the body's pages. */
    MemoryLayout layout() {
        return layout;
    }

    /** Gives the mappings their final protections and files. All pages must have arrived. */
    void finishMemory() {
        layout.finish();
        readFiles.restore();
        views.removeUnused();
    }

    /**
     * Restores signal actions, timers, clocks and settings. Must follow {@link #finishMemory}.
     *
     * @param usedAway usage of the program that this node's kernel has not counted
     * @return the image with the registers with which the threads must resume
     */
    ProcessImage restoreState(ProcessImage captured, ProcessUsage usedAway) {
        ProcessImage continued = new UnstartedTransfers(process)
                .withBegunTransfers(new InterruptedWaits(process).withTimeoutsAfterMove(captured));
        ProcessImage image = new ProcessRestore(process, usageHooks, vdso).inDeputy(continued);
        usageHooks.add(usedAway);
        new SettingsCalls(process).apply(process.leader(), image.settings());
        return image;
    }
}
