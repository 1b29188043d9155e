package org.fulcrum.runtime.core.residency;

import org.fulcrum.runtime.core.residency.Takeover.Entry;
import org.fulcrum.runtime.core.residency.World.Original;

/** The steps that only {@code move/steps/Homecoming} and {@code move/steps/Recovery} have. */
final class ModelReturns {
    private static final int ATTEMPTS = 3;

    private final World world;
    private final ModelHome home;
    private final ModelMoves moves;
    private final ModelWires wires;
    private int attempts;
    private long clock;

    ModelReturns(World world, ModelHome home, ModelMoves moves) {
        this.world = world;
        this.home = home;
        this.moves = moves;
        wires = world.wires;
    }

    /** Resets the clock of the home node. A restart of the runtime does not reset this clock. */
    void resetClock() {
        clock = 0;
    }

    void resetAttempts() {
        attempts = 0;
    }

    /**
     * Returns whether this is the last attempt to reach the host. The last attempt does not time out, because a host
     * that is up answers within 20 s.
     */
    boolean isLastAttempt() {
        return attempts == ATTEMPTS;
    }

    void stopServing() {
        if (home.bodyLink < 0) {
            moves.handleFailure();
            return;
        }
        home.servedLink = -1;
        home.setReadByLoop(home.bodyLink, false);
        moves.position = At.UNPARK;
    }

    void unpark(int choice) {
        if (home.bodyLink < 0 || (choice & 0xf0) == 0x70 && world.original == Original.DEPUTY) {
            moves.position = At.PARK_AGAIN; // for example, because a debugger traces the deputy
            return;
        }
        moves.stopOriginal(Original.DEPUTY, Original.CHANGED, At.UNPARK);
        if (world.original == Original.CHANGED) {
            moves.sendOrder(home.bodyLink, Frame.SEND_PAGES, home.expectPages(), At.AWAIT_PAGES);
        }
    }

    void awaitPages() {
        if (home.receivedImage >= 0) {
            world.check(home.receivedImage == moves.image, "pages and threads are from different moments");
            moves.position = At.AWAIT_PAGES_SENT_HOME;
        }
    }

    void commitHome() {
        if (world.original != Original.CHANGED) {
            moves.handleFailure();
            return;
        }
        home.writeJournal(Entry.FROZEN, home.residency.epoch() + 1, -1);
        world.callsDone = moves.image;
        moves.position = At.RESUME_ORIGINAL;
    }

    void resumeOriginal(long epoch, At next) {
        if (world.original != Original.GONE) {
            home.writeJournal(Entry.HOME, epoch, -1);
            world.original = Original.RUNS;
        }
        moves.position = next;
    }

    void recordHome() {
        moves.link = home.bodyLink;
        home.bodyLink = -1;
        if (home.residency.target() != null) {
            home.residency.commit();
        }
        moves.position = At.RELEASE_LINK;
    }

    void parkAgain() {
        if (world.original == Original.GONE || home.bodyLink < 0) {
            moves.position = At.END_MOVE;
            return;
        }
        world.original = Original.DEPUTY;
        home.setReadByLoop(home.bodyLink, true);
        home.startServing(home.bodyLink);
        moves.position = At.THAW_SOURCE;
    }

    void recoverDeputy() {
        if (world.original == Original.GONE) {
            moves.position = At.END_MOVE;
            return;
        }
        world.original = Original.DEPUTY;
        home.mirror.recover();
        moves.position = At.ASK_HOST;
    }

    void askHost() {
        attempts++;
        moves.link = home.connect();
        world.hosts.addReconnection(moves.link, home.journalBody(), ++clock);
        home.send(moves.link, Frame.OPEN, 0);
        moves.position = At.AWAIT_OPENED;
    }

    /** Waits for a frame that answers no order, but describes the connection itself. */
    void awaitConnectionFrame(int type, At next) {
        if (!wires.hasFrame(moves.link, ModelWires.HOME)) {
            if (wires.isAtEnd(moves.link, ModelWires.HOME)) {
                giveUp();
            }
            return;
        }
        long frame = wires.take(moves.link, ModelWires.HOME);
        if (ModelWires.type(frame) != type) {
            giveUp();
            return;
        }
        home.answerValue = ModelWires.value(frame);
        moves.position = next;
    }

    private void giveUp() {
        wires.close(moves.link, ModelWires.HOME);
        home.reportLost();
        moves.position = At.END_MOVE;
    }

    void serveAgain() {
        home.setReadByLoop(moves.link, true);
        home.bodyLink = moves.link;
        home.startServing(moves.link);
        moves.link = -1;
        moves.position = home.answerValue == 1 ? At.THAW_SOURCE : At.END_MOVE;
    }
}
