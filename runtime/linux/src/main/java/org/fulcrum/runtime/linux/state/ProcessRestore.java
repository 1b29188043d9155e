package org.fulcrum.runtime.linux.state;

import java.util.OptionalLong;
import java.util.function.Consumer;
import org.fulcrum.runtime.linux.trace.BreakpointGuard;
import org.fulcrum.runtime.linux.trace.HomeVdso;
import org.fulcrum.runtime.linux.trace.SignalFrames;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.CLibrary;
import org.fulcrum.runtime.platform.ProcessImage;

/**
 * Restores the state of an image in a stopped process that has its memory: in a body, in a process of a job, or in a
 * deputy. The caller adds what depends on the place, such as pending signals, rights and registers. Confined to the
 * tracer thread.
 *
 * @param hooks receive the usage that this node's kernel has not counted
 */
public record ProcessRestore(TracedProcess process, UsageHooks hooks, HomeVdso vdso) {
    /** Prepares the work on a process whose C library is that of the image. */
    public static ProcessRestore of(TracedProcess process, ProcessImage image, HomeVdso vdso) {
        return new ProcessRestore(
                process,
                new UsageHooks(
                        process, CLibrary.of(image.mappings(), image.memoryMap().getFirst())),
                vdso);
    }

    /**
     * Restores a process that was built from nothing. Returns the image, as the hooks have changed it.
     *
     * @param rawLeadNanos {@code Clocks.rawLeadNanos} of the program's clocks; empty if this node has the same lead
     * @param createThreads creates the threads that are missing
     */
    public ProcessImage inNewProcess(
            ProcessImage captured, OptionalLong rawLeadNanos, Consumer<ProcessImage> createThreads) {
        SignalFrames.findObstacle(process, captured, vdso).ifPresent(obstacle -> {
            throw new IllegalStateException(obstacle);
        });
        ProcessImage image = hooks.install(captured, vdso);
        RegisterRoom.ensure(process, image);
        new InterruptedWaits(process).awaitTimeOfCapture(image);
        rawLeadNanos.ifPresent(hooks::setRawLead);
        restoreThreads(image, createThreads);
        new ThreadTimers(process).rebuild(image);
        new BreakpointGuard(process).remove(image.signalActions());
        return image;
    }

    /** Like {@link #inNewProcess}, for a deputy. It has its threads and its timers already. */
    public ProcessImage inDeputy(ProcessImage captured) {
        ProcessImage image = hooks.install(captured, vdso);
        new InterruptedWaits(process).approachTimeOfCapture(image);
        restoreThreads(image, _ -> {});
        new ThreadTimers(process).start(image);
        return image;
    }

    private void restoreThreads(ProcessImage image, Consumer<ProcessImage> createThreads) {
        ThreadRebuild.registerBarriers(process);
        createThreads.accept(image);
        ThreadRebuild threads = new ThreadRebuild(process, image);
        threads.restoreSignalActions();
        threads.restoreKernelState();
    }
}
