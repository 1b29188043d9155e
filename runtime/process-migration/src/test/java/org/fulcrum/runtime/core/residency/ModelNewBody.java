package org.fulcrum.runtime.core.residency;

import org.fulcrum.runtime.core.residency.Takeover.Entry;
import org.fulcrum.runtime.core.residency.World.Original;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.steps.MoveCommit;
import org.fulcrum.runtime.move.steps.MoveKind;
import org.fulcrum.runtime.move.steps.MoveTarget;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.ProcessImage;

/** A new body as the target of a move in the model, with the commits of a departure and an onward move. */
final class ModelNewBody extends ModelParticipant implements MoveTarget, MoveCommit {
    private final int host;
    private final MoveKind kind;
    private int link;
    private int body;

    ModelNewBody(World world, int host, MoveKind kind) {
        super(world);
        this.host = host;
        this.kind = kind;
    }

    @Override
    public MoveKind kind() {
        return kind;
    }

    @Override
    public void connect() {
        thread.perform(() -> {
            link = home.connect();
            body = world.hosts.addBody(host, link);
            home.send(link, Frame.PREPARE, (int) home.residency.epoch() + 1);
        });
    }

    @Override
    public Preparation prepare() throws MoveFailed {
        await(Frame.PREPARED);
        return preparation(body);
    }

    @Override
    public void receiveImage(CapturedProcess captured) throws MoveFailed {
        thread.attempt(choice -> home.send(link, Frame.REBUILD, home.moves.image));
    }

    @Override
    public void receivePages(CapturedProcess captured) {
        if (kind == MoveKind.DEPARTURE && !world.rules.contains(Rule.COMMIT_AFTER_RUNNING)) {
            thread.perform(this::writeJournal);
        }
    }

    @Override
    public void complete(CapturedProcess captured) throws MoveFailed {
        await(Frame.READY);
    }

    @Override
    public void start(ProcessImage image) throws MoveFailed {
        thread.attempt(choice -> home.send(link, Frame.RUN, 0));
        await(Frame.RUNNING);
        if (kind == MoveKind.ONWARD && !world.rules.contains(Rule.CALLS_AFTER_COMMIT)) {
            home.setReadByLoop(link, true);
            home.startServing(link);
        }
    }

    @Override
    public void reserve() throws MoveFailed {
        if (kind == MoveKind.DEPARTURE) {
            thread.attempt(choice -> !kernelRefuses(choice));
        } else if (!world.rules.contains(Rule.RELEASE_AFTER_COMMIT) && home.bodyLink >= 0) {
            new ModelHostSource(world).release();
        }
    }

    @Override
    public void record(ProcessImage image) throws MoveFailed {
        thread.attempt(choice -> {
            // Home may not have noticed yet that the host is gone.
            boolean seemsGone = world.wires.isOtherEndGone(link, ModelWires.HOME) && (choice & 1) == 1;
            boolean hasEnded = kind == MoveKind.DEPARTURE ? world.original != Original.CHANGED : home.bodyLink < 0;
            if (seemsGone || hasEnded) {
                return false;
            }
            writeJournal();
            return true;
        });
    }

    private void writeJournal() {
        home.writeJournal(Entry.AWAY, home.residency.epoch() + 1, body);
    }

    @Override
    public void park(ProcessImage image) {
        if (kind == MoveKind.DEPARTURE) {
            thread.perform(() -> changeOriginal(Original.CHANGED, Original.DEPUTY));
        }
    }

    @Override
    public void switchOver(ProcessImage image) {
        thread.perform(() -> {
            if (home.residency.target() == null) {
                home.releaseLink(link); // the process has ended in the meantime
            } else {
                home.residency.commit();
                home.serveBody(link);
            }
        });
    }

    @Override
    public boolean undo() {
        if (home.servedLink == link && home.bodyLink >= 0) {
            home.startServing(home.bodyLink); // only without CALLS_AFTER_COMMIT: serve the former body again
        }
        return true;
    }

    @Override
    public void abandon(boolean committed) {
        thread.perform(() -> home.releaseLink(link));
    }

    private void await(int type) throws MoveFailed {
        thread.require(choice -> home.awaitFrame(link, type));
    }
}
