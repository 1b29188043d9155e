package org.fulcrum.runtime.linux.deputy;

import java.util.List;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.linux.proc.SleepTimes;
import org.fulcrum.runtime.linux.state.Capture;
import org.fulcrum.runtime.linux.trace.BreakpointGuard;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.VmaFlag;

/** Captures a deputy as a process with empty memory, from which another node can build a deputy. */
public final class DeputyCapture {
    private DeputyCapture() {}

    /** Reads a deputy after {@link HomeProcess#unpark}. Must run on the tracer thread. */
    public static ProcessImage read(TracedProcess process, int slots) {
        Capture capture = Capture.atHome(process, SleepTimes.NONE);
        List<ThreadImage> threads =
                capture.readThreads().stream().map(DeputyCapture::withoutCall).toList();
        ProcessImage image = capture.complete(threads, slots, Capture.ProcessSignals.STAY_AT_HOME);
        new BreakpointGuard(process).writeOwnAction(image.signalActions());
        // Locking would fill the mappings of the new deputy with pages.
        return image.with(image.mappings().stream()
                .map(v -> v.withFlags(v.flags() & ~VmaFlag.LOCKED.bit()))
                .toList());
    }

    /** A mirror waits in a call of the runtime, which must not continue. */
    private static ThreadImage withoutCall(ThreadImage mirror) {
        Registers registers = mirror.registers().copy();
        registers.origRax(-1);
        return mirror.withRegisters(registers);
    }
}
