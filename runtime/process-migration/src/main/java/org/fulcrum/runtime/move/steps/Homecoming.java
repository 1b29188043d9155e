package org.fulcrum.runtime.move.steps;

import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.platform.ProcessImage;

/** The commit of a move from a host to the deputy. The program runs only after the journal has its registers. */
record Homecoming(ManagedProcess process, DeputyTarget deputy, MoveProgress progress, MoveContext context)
        implements MoveCommit {
    @Override
    public MoveKind kind() {
        return MoveKind.HOMECOMING;
    }

    @Override
    public void record(ProcessImage image) {
        process.allowWrites(); // the program may open its mapped files for writing as soon as it runs
        deputy.resume(
                process.settingsWatch().keepChangesIn(image),
                context.journal().crashRecord(process, process.epoch() + 1));
    }

    @Override
    public void switchOver(ProcessImage image) {
        context.mailboxes().showMailbox(process.key(), process.uid());
        progress.programResumed();
        process.commit(null);
        progress.phase(MovePhase.RESUME);
    }
}
