package org.fulcrum.runtime.core.residency;

import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.core.residency.ModelThread.Outcome;
import org.fulcrum.runtime.core.residency.Takeover.Entry;
import org.fulcrum.runtime.core.residency.World.Original;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.steps.Move;
import org.fulcrum.runtime.move.steps.MoveBroken;
import org.fulcrum.runtime.move.steps.MoveCommit;
import org.fulcrum.runtime.move.steps.MoveKind;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.move.steps.MoveSource;
import org.fulcrum.runtime.move.steps.MoveTarget;

/**
 * Starts the moves of the model, and performs its recovery. The product's {@link Move} determines the order of a move's
 * steps.
 */
final class ModelMoves {
    private static final int RECONNECT_ATTEMPTS = 3;

    final ModelThread thread;
    private final MoveProgress progress =
            new MoveProgress(1, new ProcessKey("home", 1), "", "", "", MoveTiming.AT_ONCE.orPause(300), () -> {});
    private final World world;
    private final ModelHome home;
    private final ModelWires wires;
    /** The captured image, identified by the number of calls that were done. */
    int image;

    private boolean busy;
    private boolean recovering;
    private int link;
    /** The clock of the home node. A restart of the runtime does not reset this clock. */
    private long clock;

    ModelMoves(World world, ModelHome home) {
        this.world = world;
        this.home = home;
        wires = world.wires;
        thread = new ModelThread(world);
    }

    void reset() {
        thread.kill();
        busy = false;
        recovering = false;
    }

    void resetClock() {
        clock = 0;
    }

    boolean idle() {
        return !busy;
    }

    boolean recovering() {
        return recovering;
    }

    void begin(int node) {
        boolean isAway = home.bodyLink >= 0;
        MoveSource source = isAway ? new ModelHostSource(world) : new ModelHomeSource(world);
        if (node == 0) {
            ModelDeputy deputy = new ModelDeputy(world);
            start(() -> carryOut(source, deputy, deputy));
        } else {
            ModelNewBody body = new ModelNewBody(world, node, isAway ? MoveKind.ONWARD : MoveKind.DEPARTURE);
            start(() -> carryOut(source, body, body));
        }
    }

    private void start(Runnable task) {
        busy = true;
        thread.start(() -> {
            task.run();
            thread.perform(() -> {
                busy = false;
                recovering = false;
                home.endMove();
            });
        });
    }

    private void carryOut(MoveSource source, MoveTarget target, MoveCommit commit) {
        try {
            new Move(source, target, commit, progress, point -> {}).carryOut();
        } catch (MoveFailed rolledBack) {
            // the checks of the model show whether the source has resumed
        } catch (MoveBroken e) {
            throw new AssertionError("no step of the model breaks a move", e);
        }
    }

    void restoreOriginal() {
        recovering = true;
        start(() -> thread.perform(this::resumeOriginal));
    }

    void resumeOriginal() {
        if (world.original != Original.GONE) {
            home.writeJournal(Entry.HOME, home.journalEpoch, -1);
            world.original = Original.RUNS;
        }
    }

    void askHost() {
        recovering = true;
        start(this::reattach);
    }

    private void reattach() {
        if (thread.await(false, choice -> recoverDeputy()) != Outcome.DONE
                || !reconnect()
                || thread.await(false, choice -> connectionFrame(Frame.REATTACHED)) != Outcome.DONE) {
            return;
        }
        boolean frozen = home.answerValue == 1;
        thread.perform(() -> home.serveBody(link));
        if (frozen) {
            new ModelHostSource(world).thaw();
        }
    }

    private Outcome recoverDeputy() {
        if (world.original == Original.GONE) {
            return Outcome.FAILED;
        }
        world.original = Original.DEPUTY;
        home.mirror.recover();
        return Outcome.DONE;
    }

    /** Connects to the host. The last attempt does not time out, because a host that is up answers within 20 s. */
    private boolean reconnect() {
        for (int attempt = 1; ; attempt++) {
            thread.perform(() -> {
                link = home.connect();
                world.hosts.addReconnection(link, home.journalBody(), ++clock);
                home.send(link, Frame.OPEN, 0);
            });
            Outcome opened = thread.await(attempt < RECONNECT_ATTEMPTS, choice -> connectionFrame(Frame.OPENED));
            if (opened != Outcome.WAITING) {
                return opened == Outcome.DONE;
            }
            wires.close(link, ModelWires.HOME);
        }
    }

    /** Takes a frame that describes the connection itself. If this frame will not arrive, the process is lost. */
    private Outcome connectionFrame(int type) {
        if (wires.hasFrame(link, ModelWires.HOME)) {
            long frame = wires.take(link, ModelWires.HOME);
            if (ModelWires.type(frame) == type) {
                home.answerValue = ModelWires.value(frame);
                return Outcome.DONE;
            }
        } else if (!wires.isAtEnd(link, ModelWires.HOME)) {
            return Outcome.WAITING;
        }
        wires.close(link, ModelWires.HOME);
        home.reportLost();
        return Outcome.FAILED;
    }
}
