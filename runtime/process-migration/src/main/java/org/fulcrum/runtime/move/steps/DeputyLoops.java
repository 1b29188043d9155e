package org.fulcrum.runtime.move.steps;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.fulcrum.runtime.home.DeputyLoop;
import org.fulcrum.runtime.home.FileServices;
import org.fulcrum.runtime.home.ResultStore;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.proc.SignalDescriptors;
import org.fulcrum.runtime.linux.state.ResourceLimits;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.ManagedProcess;

/** Creates the deputy loops. Each loop is a thread that receives the forwarded calls for one deputy. */
final class DeputyLoops {
    private DeputyLoops() {}

    /**
     * Creates a loop that serves a deputy over a link. The caller must start the loop.
     *
     * @param noCallsYet true if no call of this body can have been executed yet; old results in the journal are then
     *     deleted
     */
    static DeputyLoop create(
            ManagedProcess process, Deputy deputy, HostLink link, MoveContext context, boolean noCallsYet) {
        Path results = context.journal().resultsFile(process.pid());
        try {
            if (noCallsYet) {
                Files.deleteIfExists(results);
            }
            return new DeputyLoop(
                    deputy,
                    link.stream(),
                    link,
                    noCallsYet ? deputy.signalMasks() : SignalDescriptors.of(process.pid()),
                    process.forwardedCalls(),
                    ResourceLimits.maxFileSize(process.pid()),
                    new ResultStore(results, deputy.mirrors().slots()),
                    new FileServices(context.hashes(), process::preventWritesTo, process::preventWritesOnlyTo),
                    process.settingsWatch());
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot open the stored call results of process " + process.pid() + ": " + e.getMessage(), e);
        }
    }
}
