package org.fulcrum.runtime.core.residency;

import org.fulcrum.runtime.core.residency.Takeover.Entry;
import org.fulcrum.runtime.core.residency.World.Original;

/**
 * The moves and the recovery of the home node in the model. They have the same steps in the same order as
 * {@code move/steps/Departure} and {@code move/steps/OnwardMove}, which run on the threads of the moves. Here, each
 * call performs one step.
 */
final class ModelMoves {
    private final World world;
    private final ModelHome home;
    private final ModelWires wires;
    private final ModelHosts hosts;
    private final ModelReturns returns;
    At position = At.IDLE;
    int link = -1;
    int image;
    private boolean isWaiting;
    private boolean recovering;
    private int targetHost;
    private int body = -1;

    ModelMoves(World world, ModelHome home) {
        this.world = world;
        this.home = home;
        wires = world.wires;
        hosts = world.hosts;
        returns = new ModelReturns(world, home, this);
    }

    void reset() {
        position = At.IDLE;
        isWaiting = false;
        recovering = false;
        link = -1;
        body = -1;
    }

    boolean idle() {
        return position == At.IDLE;
    }

    boolean recovering() {
        return recovering;
    }

    void resetClock() {
        returns.resetClock();
    }

    boolean awaitsPages() {
        return position == At.AWAIT_PAGES;
    }

    void begin(int node) {
        targetHost = node;
        link = -1;
        position = node == 0 && home.bodyLink >= 0 ? At.STOP_FOR_HOME : At.OPEN;
        isWaiting = false;
    }

    void restoreOriginal() {
        recovering = true;
        position = At.RESTORE_ORIGINAL;
    }

    void askHost() {
        recovering = true;
        returns.resetAttempts();
        position = At.RECOVER_DEPUTY;
    }

    /** Lets the current wait time out. Returns false if nothing can time out now. */
    boolean timeout() {
        if (!isWaiting || position == At.AWAIT_REATTACHED || position == At.AWAIT_OPENED && returns.isLastAttempt()) {
            return false;
        }
        isWaiting = false;
        handleFailure();
        return true;
    }

    boolean step(int choice) {
        if (position == At.IDLE) {
            return false;
        }
        At before = position;
        performStep(choice);
        isWaiting = position == before;
        return !isWaiting;
    }

    private void performStep(int choice) {
        switch (position) {
            case IDLE -> {}
            case OPEN -> open();
            case AWAIT_PREPARED -> await(Frame.PREPARED, home.bodyLink < 0 ? At.FREEZE : At.STOP_SOURCE);
            case FREEZE -> stopOriginal(Original.RUNS, Original.HELD, At.CAPTURE);
            case CAPTURE -> capture();
            case REBUILD -> rebuild();
            case AWAIT_READY -> await(Frame.READY, At.AWAIT_RUNNING);
            case AWAIT_RUNNING -> await(Frame.RUNNING, At.COMMIT);
            case COMMIT -> commit(choice, At.PARK);
            case PARK -> park(choice);
            case SERVE -> serve();
            case THAW -> thaw();
            case RELEASE_LINK -> releaseLink();
            case STOP_SOURCE -> sendOrder(home.bodyLink, Frame.STOP, 0, At.AWAIT_IMAGE);
            case AWAIT_IMAGE -> awaitImage(At.REBUILD_ONWARD);
            case REBUILD_ONWARD -> rebuildOnward();
            case AWAIT_PAGES_SENT -> awaitSource(Frame.PAGES_SENT, At.AWAIT_READY_ONWARD);
            case AWAIT_READY_ONWARD -> await(Frame.READY, At.AWAIT_RUNNING_ONWARD);
            case AWAIT_RUNNING_ONWARD -> await(Frame.RUNNING, At.COMMIT_ONWARD);
            case COMMIT_ONWARD -> commitOnward(choice);
            case SWITCH_BODY -> switchBody();
            case RELEASE_SOURCE -> releaseSource();
            case THAW_SOURCE -> thawSource();
            case AWAIT_THAWED -> awaitThawed();
            case STOP_FOR_HOME -> sendOrder(home.bodyLink, Frame.STOP, 0, At.AWAIT_IMAGE_HOME);
            case AWAIT_IMAGE_HOME -> awaitImage(At.STOP_SERVING);
            case STOP_SERVING -> returns.stopServing();
            case UNPARK -> returns.unpark(choice);
            case AWAIT_PAGES -> returns.awaitPages();
            case AWAIT_PAGES_SENT_HOME -> awaitSource(Frame.PAGES_SENT, At.COMMIT_HOME);
            case COMMIT_HOME -> returns.commitHome();
            case RESUME_ORIGINAL -> returns.resumeOriginal(home.journalEpoch, At.RECORD_HOME);
            case RECORD_HOME -> returns.recordHome();
            case PARK_AGAIN -> returns.parkAgain();
            case END_MOVE -> endMove();
            case RESTORE_ORIGINAL -> returns.resumeOriginal(home.journalEpoch, At.END_MOVE);
            case RECOVER_DEPUTY -> returns.recoverDeputy();
            case ASK_HOST -> returns.askHost();
            case AWAIT_OPENED -> returns.awaitConnectionFrame(Frame.OPENED, At.AWAIT_REATTACHED);
            case AWAIT_REATTACHED -> returns.awaitConnectionFrame(Frame.REATTACHED, At.SERVE_AGAIN);
            case SERVE_AGAIN -> returns.serveAgain();
        }
    }

    private void open() {
        link = home.connect();
        body = hosts.addBody(targetHost, link);
        home.send(link, Frame.PREPARE, (int) home.residency.epoch() + 1);
        position = At.AWAIT_PREPARED;
    }

    private void await(int type, At next) {
        int result = home.awaitFrame(link, type);
        if (result < 0) {
            handleFailure();
        } else if (result > 0) {
            if (next == At.AWAIT_RUNNING || next == At.AWAIT_RUNNING_ONWARD) {
                sendOrder(link, Frame.RUN, 0, next);
            } else {
                position = next;
            }
            if (position == At.COMMIT_ONWARD && !world.rules.contains(Rule.CALLS_AFTER_COMMIT)) {
                home.setReadByLoop(link, true);
                home.startServing(link);
            }
        }
    }

    private void awaitSource(int type, At next) {
        int result = home.bodyLink < 0 ? -1 : home.awaitFrame(home.bodyLink, type);
        position = result > 0 ? next : position;
        if (result < 0) {
            handleFailure();
        }
    }

    void sendOrder(int orderLink, int type, int value, At next) {
        if (orderLink >= 0 && home.send(orderLink, type, value)) {
            position = next;
        } else {
            handleFailure();
        }
    }

    void stopOriginal(Original from, Original held, At next) {
        if (world.original == from) {
            world.original = held;
            position = next;
        } else {
            handleFailure();
        }
    }

    private void capture() {
        if (world.original != Original.HELD) {
            handleFailure();
            return;
        }
        home.writeJournal(Entry.FROZEN, home.residency.epoch(), -1);
        world.original = Original.CHANGED;
        image = world.callsDone;
        position = At.REBUILD;
    }

    private void rebuild() {
        if (!home.send(link, Frame.REBUILD, image) || !world.sendPages(body, image)) {
            handleFailure();
            return;
        }
        if (!world.rules.contains(Rule.COMMIT_AFTER_RUNNING)) {
            home.writeJournal(Entry.AWAY, home.residency.epoch() + 1, body);
        }
        position = At.AWAIT_READY;
    }

    private boolean seemsGone(int choice) {
        return wires.isOtherEndGone(link, ModelWires.HOME) && (choice & 1) == 1; // home may not have noticed this yet
    }

    private void commit(int choice, At next) {
        if (seemsGone(choice) || world.original != Original.CHANGED) {
            handleFailure();
            return;
        }
        home.writeJournal(Entry.AWAY, home.residency.epoch() + 1, body);
        position = next;
    }

    private void park(int choice) {
        if ((choice & 0xf0) == 0x70 || world.original != Original.CHANGED) {
            handleFailure(); // the kernel can refuse; the move is undone, because no call has been executed
            return;
        }
        world.original = Original.DEPUTY;
        position = At.SERVE;
    }

    private void serve() {
        if (world.original != Original.DEPUTY || home.residency.target() == null) {
            position = At.RELEASE_LINK;
            return;
        }
        home.setReadByLoop(link, true);
        home.bodyLink = link;
        home.residency.commit();
        home.startServing(link);
        position = At.END_MOVE;
    }

    private void thaw() {
        if (world.original != Original.GONE) {
            if (home.journal != Entry.HOME) {
                home.writeJournal(Entry.HOME, home.residency.epoch(), -1);
            }
            world.original = Original.RUNS;
        }
        position = At.RELEASE_LINK;
    }

    private void releaseLink() {
        if (link >= 0) {
            home.releaseLink(link);
        }
        position = At.END_MOVE;
    }

    private void awaitImage(At next) {
        awaitSource(Frame.IMAGE, next);
        if (position == next) {
            image = home.answerValue;
        }
    }

    private void rebuildOnward() {
        if (home.send(link, Frame.REBUILD, image)) {
            sendOrder(home.bodyLink, Frame.SEND_PAGES, body, At.AWAIT_PAGES_SENT);
        } else {
            handleFailure();
        }
    }

    private void commitOnward(int choice) {
        if (seemsGone(choice) || home.bodyLink < 0) {
            handleFailure();
            return;
        }
        if (!world.rules.contains(Rule.RELEASE_AFTER_COMMIT) && wires.isOpen(home.bodyLink, ModelWires.HOME)) {
            home.releaseLink(home.bodyLink);
            return;
        }
        home.writeJournal(Entry.AWAY, home.residency.epoch() + 1, body);
        position = At.SWITCH_BODY;
    }

    private void switchBody() {
        if (home.residency.target() == null) {
            position = At.THAW_SOURCE; // the process has ended in the meantime
            return;
        }
        home.setReadByLoop(link, true);
        int source = home.bodyLink;
        home.residency.commit();
        home.bodyLink = link;
        home.startServing(link);
        link = source;
        position = At.RELEASE_SOURCE;
    }

    private void releaseSource() {
        home.releaseLink(link);
        position = At.END_MOVE;
    }

    private void thawSource() {
        if (home.servedLink == link && home.servedLink >= 0 && home.bodyLink >= 0) {
            home.startServing(home.bodyLink); // only without CALLS_AFTER_COMMIT: serve the former body again
        }
        position = home.bodyLink >= 0 && home.send(home.bodyLink, Frame.THAW, 0) ? At.AWAIT_THAWED : afterThaw();
    }

    private void awaitThawed() {
        if (home.bodyLink < 0 || home.awaitFrame(home.bodyLink, Frame.THAWED) != 0) {
            position = afterThaw();
        }
    }

    private At afterThaw() {
        return recovering || link < 0 ? At.END_MOVE : At.RELEASE_LINK;
    }

    private void endMove() {
        position = At.IDLE;
        recovering = false;
        home.endMove();
    }

    /** Handles the failure of the current step by selecting the step that follows. */
    void handleFailure() {
        position = switch (position) {
            case FREEZE -> At.RELEASE_LINK;
            case CAPTURE, REBUILD, AWAIT_READY, AWAIT_RUNNING, COMMIT, PARK -> At.THAW;
            case AWAIT_PREPARED -> At.RELEASE_LINK;
            case STOP_SOURCE,
                    AWAIT_IMAGE,
                    REBUILD_ONWARD,
                    AWAIT_PAGES_SENT,
                    AWAIT_READY_ONWARD,
                    AWAIT_RUNNING_ONWARD,
                    COMMIT_ONWARD,
                    STOP_FOR_HOME,
                    AWAIT_IMAGE_HOME -> At.THAW_SOURCE;
            case UNPARK, AWAIT_PAGES, AWAIT_PAGES_SENT_HOME, COMMIT_HOME, STOP_SERVING -> At.PARK_AGAIN;
            case AWAIT_THAWED -> afterThaw();
            case AWAIT_OPENED -> {
                wires.close(link, ModelWires.HOME);
                yield At.ASK_HOST;
            }
            default -> throw new IllegalStateException("no failure is possible at " + position);
        };
    }
}
