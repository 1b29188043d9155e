package org.fulcrum.runtime.core.residency;

import org.fulcrum.runtime.core.residency.Takeover.Entry;
import org.fulcrum.runtime.core.residency.World.Original;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.steps.MoveSource;
import org.fulcrum.runtime.move.steps.PagesAddress;
import org.fulcrum.runtime.move.steps.TargetFiles;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.PageRuns;

/** The process at home as the source of a move in the model. */
final class ModelHomeSource extends ModelParticipant implements MoveSource {
    private int receiver;

    ModelHomeSource(World world) {
        super(world);
    }

    @Override
    public void connectPages(PagesAddress target) {
        receiver = target.port();
    }

    @Override
    public void freeze() throws MoveFailed {
        thread.attempt(choice -> changeOriginal(Original.RUNS, Original.HELD));
    }

    @Override
    public CapturedProcess capture(TargetFiles files) throws MoveFailed {
        thread.attempt(choice -> {
            if (!changeOriginal(Original.HELD, Original.CHANGED)) {
                return false;
            }
            home.writeJournal(Entry.FROZEN, home.residency.epoch(), -1);
            home.moves.image = world.callsDone;
            return true;
        });
        return CAPTURED;
    }

    @Override
    public void sendPages(PageRuns pages) throws MoveFailed {
        thread.attempt(choice -> world.sendPages(receiver, home.moves.image));
    }

    @Override
    public void awaitPagesSent(PageRuns pages) {}

    @Override
    public void thaw() {
        thread.perform(() -> {
            if (world.original != Original.GONE) {
                home.writeJournal(Entry.HOME, home.residency.epoch(), -1);
                world.original = Original.RUNS;
            }
        });
    }

    @Override
    public void release() {}
}
