package org.fulcrum.runtime.linux.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.linux.proc.SleepTimes;
import org.fulcrum.runtime.linux.trace.HomeVdso;
import org.fulcrum.runtime.linux.trace.Ptrace;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.linux.trace.Tracer;
import org.fulcrum.runtime.platform.CLibrary;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Gives a real process the raw clock of another machine. All nodes of a lab share one raw clock, so only
 * {@code ./fulcrum lab chaos --vm} tests this with moves.
 */
class UsageHooksTest {
    /** For each line of input, prints two bounds for the lead of the raw clock. */
    private static final String SCRIPT = """
            import os, sys, time
            print(os.getpid(), flush=True)
            for line in sys.stdin:
                before = time.monotonic_ns()
                raw = time.clock_gettime_ns(time.CLOCK_MONOTONIC_RAW)
                print(raw - time.monotonic_ns(), raw - before, flush=True)
            """;

    @ParameterizedTest
    @ValueSource(longs = {1_000_999_999_999L, -2_999_999_999L})
    void rawClockKeepsTheFirstLeadThatItGets(long leadNanos) throws IOException, InterruptedException {
        // The program must not be a child of this JVM: see DeputyParkingTest.
        Process shell =
                new ProcessBuilder("sh", "-c", "exec 3<&0; /usr/bin/python3 -c \"$0\" <&3 & wait $!", SCRIPT).start();
        try {
            int pid = Integer.parseInt(shell.inputReader().readLine());
            for (long lead : new long[] {leadNanos, 5}) {
                setRawLead(pid, lead);
                shell.outputWriter().append('\n').flush();
                String[] bounds = shell.inputReader().readLine().split(" ", -1);
                assertEquals(leadNanos, Math.clamp(leadNanos, Long.parseLong(bounds[0]), Long.parseLong(bounds[1])));
            }
        } finally {
            shell.outputWriter().close();
        }
        assertEquals(0, shell.waitFor());
    }

    private static void setRawLead(int pid, long leadNanos) {
        try (Tracer tracer = Tracer.atHome(pid)) {
            TracedProcess process = new TracedProcess(tracer.ptrace(), pid, pid);
            tracer.run(() -> {
                process.seizeAll(Ptrace.OPTIONS_HOME);
                Capture capture = Capture.atHome(process, SleepTimes.NONE);
                List<ThreadImage> threads = capture.readThreads();
                ResumeState state = ResumeState.ofCurrentRegisters(process, threads);
                ProcessImage image = capture.undoImage(threads, 0, 0).with(process.mappings());
                process.enterWaitingLoop();
                process.injectInVdso();
                UsageHooks hooks = new UsageHooks(process, CLibrary.of(image.mappings(), 0));
                ProcessImage unusedRegisters =
                        hooks.install(image, new HomeVdso(process, HomeVdso.localImage(), image.mappings()));
                hooks.setRawLead(leadNanos);
                state.apply(process);
                process.ptrace().detach(pid);
            });
        }
    }
}
