package org.fulcrum.runtime.linux.body;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.Niceness;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.trace.TracedProcess;

/**
 * Lets the niceness of a body count against the programs of other sessions. With autogroups, all sessions get equal
 * shares, and nice values count only within a session (sched(7)). Confined to the tracer thread.
 */
public final class SessionWeight {
    private SessionWeight() {}

    /** Gives a body with a nice value above 0 its own session, whose weight follows this value. */
    public static void adapt(TracedProcess body) {
        int nice = Niceness.lowestAboveZero(
                body.threads().stream().map(body::hostTid).toList());
        boolean hasSession = Kernel.call(Nr.GETSID, body.pid()) == body.pid();
        if (hasSession || nice > 0 && !Kernel.failed(body.call(body.courier(), Nr.SETSID))) {
            try {
                Files.writeString(Path.of("/proc/" + body.pid() + "/autogroup"), Integer.toString(nice));
            } catch (IOException noAutogroups) {
                // The nice values of the threads count directly.
            }
        }
    }
}
