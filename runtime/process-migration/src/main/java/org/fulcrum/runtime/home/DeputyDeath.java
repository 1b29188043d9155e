package org.fulcrum.runtime.home;

import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_CORE;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.SignalNumbers.SIG_UNBLOCK;

import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.deputy.Mirrors;
import org.fulcrum.runtime.linux.deputy.Mirrors.Mirror;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.platform.ProcessImage;

/** Ends a deputy with the same signal that ended its body. */
final class DeputyDeath {

    private DeputyDeath() {}

    /**
     * Kills the deputy with a signal, so that wait(2) in the parent process returns this signal.
     *
     * @param mirror a mirror that executes no call
     */
    static void kill(Mirrors mirrors, Mirror mirror, int signal) {
        if (signal == SIGKILL) {
            Signals.send(mirrors.pid(), signal);
            return;
        }
        long at = mirrors.dataAddress(mirror);
        // Prevent a core file: the deputy's memory is empty, so its core file would be misleading.
        mirrors.memory().write(mirrors.pid(), at, new byte[ProcessImage.SIGACTION_BYTES]);
        mirrors.call(mirror, 160, RLIMIT_CORE, at);
        mirrors.call(mirror, Nr.RT_SIGACTION, signal, at, 0, 8);
        byte[] mask = new byte[8];
        mask[signal - 1 >> 3] = (byte) (1 << (signal - 1 & 7));
        mirrors.memory().write(mirrors.pid(), at, mask);
        mirrors.call(mirror, Nr.RT_SIGPROCMASK, SIG_UNBLOCK, at, 0, 8);
        mirrors.send(mirror, Nr.TGKILL, new long[] {PidNamespace.innerId(mirrors.pid()), mirror.tid(), signal});
    }
}
