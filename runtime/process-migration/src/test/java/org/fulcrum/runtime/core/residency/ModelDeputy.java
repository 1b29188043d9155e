package org.fulcrum.runtime.core.residency;

import org.fulcrum.runtime.core.residency.ModelThread.Outcome;
import org.fulcrum.runtime.core.residency.Takeover.Entry;
import org.fulcrum.runtime.core.residency.World.Original;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.steps.MoveCommit;
import org.fulcrum.runtime.move.steps.MoveKind;
import org.fulcrum.runtime.move.steps.MoveTarget;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.ProcessImage;

/** The deputy as the target of a move in the model, with the commit of a homecoming. */
final class ModelDeputy extends ModelParticipant implements MoveTarget, MoveCommit {
    private boolean loopStopped;

    ModelDeputy(World world) {
        super(world);
    }

    @Override
    public MoveKind kind() {
        return MoveKind.HOMECOMING;
    }

    @Override
    public void connect() {}

    @Override
    public Preparation prepare() {
        return preparation(home.expectPages());
    }

    @Override
    public void receiveImage(CapturedProcess captured) throws MoveFailed {
        thread.attempt(choice -> {
            loopStopped = home.bodyLink >= 0;
            if (loopStopped) {
                home.servedLink = -1;
                home.setReadByLoop(home.bodyLink, false);
            }
            return loopStopped;
        });
        thread.attempt(choice -> !kernelRefuses(choice) && changeOriginal(Original.DEPUTY, Original.CHANGED));
    }

    @Override
    public void receivePages(CapturedProcess captured) throws MoveFailed {
        home.awaitsPages = true;
        try {
            thread.require(choice -> home.receivedImage < 0 ? Outcome.WAITING : Outcome.DONE);
        } finally {
            home.awaitsPages = false;
        }
    }

    @Override
    public void complete(CapturedProcess captured) {
        world.check(home.receivedImage == home.moves.image, "pages and threads are from different moments");
    }

    @Override
    public void record(ProcessImage image) throws MoveFailed {
        thread.attempt(choice -> {
            if (world.original != Original.CHANGED) {
                return false;
            }
            home.writeJournal(Entry.FROZEN, home.residency.epoch() + 1, -1);
            world.callsDone = home.moves.image;
            return true;
        });
        thread.perform(home.moves::resumeOriginal);
    }

    @Override
    public void switchOver(ProcessImage image) {
        thread.perform(() -> {
            home.bodyLink = -1;
            if (home.residency.target() != null) {
                home.residency.commit();
            }
        });
    }

    @Override
    public boolean undo() {
        if (loopStopped) {
            thread.perform(() -> {
                if (world.original != Original.GONE && home.bodyLink >= 0) {
                    world.original = Original.DEPUTY;
                    home.serveBody(home.bodyLink);
                }
            });
        }
        return true;
    }

    @Override
    public void abandon(boolean committed) {}
}
