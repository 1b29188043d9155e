package org.fulcrum.runtime.linux.state;

import static org.fulcrum.runtime.abi.Prctl.ARCH_REQ_XCOMP_PERM;

import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.abi.XsaveLayout;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ThreadImage;

/**
 * Prepares a thread for data in the tiles of AMX. The kernel accepts such data only in an enlarged buffer, and it
 * enlarges the buffer only at the thread's first tile instruction (arch/x86/kernel/fpu/xstate.c). Confined to the
 * tracer thread.
 */
final class MatrixTiles {
    private MatrixTiles() {}

    /**
     * Prepares a thread if its image has data in the tiles. Throws if this node cannot restore the data. So this must
     * come before the commit of a move.
     */
    static void prepare(TracedProcess process, ThreadImage thread) {
        if (!XsaveLayout.usesTiles(thread.extendedState())) {
            return;
        }
        // Without AMX, the first step fails, and the batch ends before the tile instruction.
        process.batch(
                thread.tid(),
                List.of(
                        Step.of(
                                "enabling AMX, which the program is using",
                                Nr.ARCH_PRCTL,
                                ARCH_REQ_XCOMP_PERM,
                                SettingsCalls.XFEATURE_XTILEDATA),
                        Step.of("using a tile of AMX", ParasiteLayout.USE_TILES)));
        // A trial: at home, the registers are set only after the commit.
        process.ptrace()
                .setExtendedState(
                        process.hostTid(thread.tid()), XsaveLayout.withAccessToAllKeys(thread.extendedState()));
    }
}
