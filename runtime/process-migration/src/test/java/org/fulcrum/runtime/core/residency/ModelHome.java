package org.fulcrum.runtime.core.residency;

import java.util.Arrays;
import java.util.Set;
import org.fulcrum.runtime.core.residency.ModelThread.Outcome;
import org.fulcrum.runtime.core.residency.ResidencyMachine.HostMessage;
import org.fulcrum.runtime.core.residency.ResidencyMachine.OrderRefusedException;
import org.fulcrum.runtime.core.residency.ResidencyMachine.State;
import org.fulcrum.runtime.core.residency.World.Original;
import org.jspecify.annotations.Nullable;

/**
 * The home node of the model, with its journal, its links to hosts and the deputy's loop. It also handles unrequested
 * messages from hosts. As in the product, {@link ResidencyMachine} and {@link Takeover} make the decisions.
 * {@link ModelMoves} starts the moves.
 */
final class ModelHome {
    private static final String[] NODES = {"home", "n1", "n2", "n3"};
    private static final int MAX_QUEUED = 32;
    static final int BROKEN = 255;

    private final World world;
    private final ModelWires wires;
    private final ModelHosts hosts;
    final ModelMoves moves;

    // The journal, the results and the mirror still exist after the runtime has died.
    Takeover.@Nullable Entry journal = Takeover.Entry.HOME;
    long journalEpoch = 1;
    private int journalBody = -1;
    final ModelMirror mirror;

    /** Number of moves committed in all schedules so far. */
    long commits;

    private boolean up = true;
    ResidencyMachine residency = new ResidencyMachine(NODES[0]);
    /** The link to the host with the live copy; -1 if there is none. */
    int bodyLink = -1;
    /** The link whose calls home executes; -1 if there is none. */
    int servedLink = -1;

    private final int[] orderNumbers = new int[ModelWires.MAX_WIRES];
    private final boolean[] readByLoop = new boolean[ModelWires.MAX_WIRES];
    private final long[] queue = new long[ModelWires.MAX_WIRES * MAX_QUEUED];
    private final int[] queueLengths = new int[ModelWires.MAX_WIRES];
    private int expectedPages;
    int receivedImage;
    boolean awaitsPages;

    ModelHome(World world) {
        this.world = world;
        wires = world.wires;
        hosts = world.hosts;
        moves = new ModelMoves(world, this);
        mirror = new ModelMirror(world);
    }

    void reset() {
        journal = Takeover.Entry.HOME;
        journalEpoch = 1;
        journalBody = -1;
        mirror.reset();
        up = true;
        residency = new ResidencyMachine(NODES[0]);
        expectedPages = ModelHosts.MAX_BODIES;
        resetRuntimeState();
        moves.resetClock();
    }

    private void resetRuntimeState() {
        bodyLink = -1;
        servedLink = -1;
        Arrays.fill(orderNumbers, 0);
        Arrays.fill(readByLoop, false);
        Arrays.fill(queueLengths, 0);
        receivedImage = -1;
        moves.reset();
    }

    boolean up() {
        return up;
    }

    boolean recovering() {
        return moves.recovering();
    }

    int journalBody() {
        return journal == Takeover.Entry.AWAY ? journalBody : -1;
    }

    boolean isAwayInJournal() {
        return journal == Takeover.Entry.AWAY;
    }

    boolean executesCallsOf(int body) {
        return up && servedLink >= 0 && servedLink == hosts.wireOf(body);
    }

    boolean idle() {
        return up && moves.idle();
    }

    boolean knowsProcessIsOn(int node) {
        State state = residency.state();
        return residency.node().equals(NODES[node])
                && state == (node == 0 ? State.AT_HOME : State.AWAY)
                && (node == 0 ? bodyLink < 0 && journal == Takeover.Entry.HOME : bodyLink >= 0)
                && residency.epoch() == journalEpoch;
    }

    boolean hasForgotten() {
        return journal == null && bodyLink < 0;
    }

    static String node(int host) {
        return NODES[host];
    }

    /** Replaces the record in the journal. */
    void writeJournal(Takeover.Entry entry, long epoch, int body) {
        commits += epoch > journalEpoch ? 1 : 0;
        world.check(
                epoch == journalEpoch || epoch == journalEpoch + 1 || epoch == journalEpoch - 1,
                "an epoch is committed twice");
        journal = entry;
        journalEpoch = epoch;
        journalBody = body;
    }

    /** Kills the runtime. Returns false if it is not running. */
    boolean killRuntime() {
        if (!up) {
            return false;
        }
        up = false;
        for (int w = 0; w < wires.wireCount(); w++) {
            wires.close(w, ModelWires.HOME);
        }
        resetRuntimeState();
        if (world.original == Original.HELD) {
            world.original = Original.RUNS; // the kernel resumes threads whose tracer has died
        }
        if (!world.rules.contains(Rule.RESULTS_ARE_STORED)) {
            mirror.reset();
        }
        return true;
    }

    /** Starts the runtime again. Returns false if it is already running. */
    boolean startRuntime() {
        if (up) {
            return false;
        }
        up = true;
        if (journal == null) {
            residency.markEnded();
            return true;
        }
        int node = journal == Takeover.Entry.AWAY ? hosts.host[journalBody] : 0;
        residency = new ResidencyMachine(NODES[0], NODES[node], journalEpoch);
        switch (Takeover.of(journal, world.original != Original.GONE)) {
            case FORGET -> {
                residency.markEnded();
                journal = null;
            }
            case KEEP -> {}
            case RESTORE -> moves.restoreOriginal();
            case ASK_HOST -> moves.askHost();
        }
        return true;
    }

    boolean orderMove(int to) {
        if (!up || recovering()) {
            return false;
        }
        try {
            residency.beginMove(NODES[to]);
        } catch (OrderRefusedException refused) {
            return false;
        }
        moves.begin(to);
        return true;
    }

    boolean step(int choice) {
        return up && moves.thread.step(choice);
    }

    boolean timeout() {
        return up && moves.thread.timeout();
    }

    /** Sends an order. Returns false if the link is known to be broken. */
    boolean send(int link, int type, int value) {
        return wires.send(link, ModelWires.HOME, ModelWires.frame(type, ++orderNumbers[link], value));
    }

    /** Opens a connection to a host. At first, the thread of the move reads it. */
    int connect() {
        return wires.connect();
    }

    void setReadByLoop(int link, boolean byLoop) {
        readByLoop[link] = byLoop;
    }

    /** Lets the deputy's loop execute the calls from a link from now on. */
    void startServing(int link) {
        servedLink = link;
        mirror.markResultSent();
    }

    /** Makes a link the link of the live copy, and executes its calls. */
    void serveBody(int link) {
        setReadByLoop(link, true);
        bodyLink = link;
        startServing(link);
    }

    /** Checks whether an awaited frame has arrived, may still arrive, or will not arrive. */
    Outcome awaitFrame(int link, int type) {
        while (true) {
            long frame;
            if (readByLoop[link]) {
                if (queueLengths[link] == 0) {
                    return Outcome.WAITING;
                }
                frame = queue[link * MAX_QUEUED];
                System.arraycopy(queue, link * MAX_QUEUED + 1, queue, link * MAX_QUEUED, --queueLengths[link]);
            } else if (wires.hasFrame(link, ModelWires.HOME)) {
                frame = wires.take(link, ModelWires.HOME);
                handleMessageFrame(link, ModelWires.type(frame));
            } else {
                return wires.isAtEnd(link, ModelWires.HOME) ? Outcome.FAILED : Outcome.WAITING;
            }
            int receivedType = ModelWires.type(frame);
            if (receivedType == BROKEN) {
                return Outcome.FAILED;
            }
            if (world.rules.contains(Rule.ANSWERS_ARE_NUMBERED) && ModelWires.order(frame) != orderNumbers[link]) {
                continue;
            }
            if (receivedType == type) {
                answerValue = ModelWires.value(frame);
                return Outcome.DONE;
            }
            if (receivedType == Frame.FAILED || receivedType == Frame.REFUSED) {
                return Outcome.FAILED;
            }
        }
    }

    /** Value of the latest awaited frame. */
    int answerValue;

    private void enqueue(int link, long frame) {
        queue[link * MAX_QUEUED + queueLengths[link]++] = frame;
    }

    /** Prepares home to receive pages. Returns the number that identifies home as the target of these pages. */
    int expectPages() {
        receivedImage = -1;
        return ++expectedPages;
    }

    boolean receivePages(int target, int image) {
        if (!up || target != expectedPages || !awaitsPages) {
            return false;
        }
        receivedImage = image;
        return true;
    }

    /** Performs one step of the deputy's loop. Returns false if there is nothing to do. */
    boolean runLoopStep() {
        if (!up || servedLink < 0) {
            return false;
        }
        int link = servedLink;
        if (world.original == Original.GONE) {
            servedLink = -1;
            enqueue(link, BROKEN);
            if (bodyLink == link) {
                markProcessEnded();
            }
            return true;
        }
        if (mirror.sendResult(link)) {
            return true;
        }
        if (wires.hasFrame(link, ModelWires.HOME)) {
            handleFrame(link, wires.take(link, ModelWires.HOME));
            return true;
        }
        if (wires.isAtEnd(link, ModelWires.HOME)) {
            servedLink = -1;
            enqueue(link, BROKEN);
            receiveMessage(link, HostMessage.STREAM_BROKEN);
            return true;
        }
        return false;
    }

    private void handleFrame(int link, long frame) {
        int type = ModelWires.type(frame);
        switch (type) {
            case Frame.CALL -> mirror.receiveCall(ModelWires.value(frame), ModelWires.order(frame));
            case Frame.CANCEL -> mirror.cancelCall(link);
            case Frame.EXITED, Frame.NEED_HOME -> handleMessageFrame(link, type);
            default -> enqueue(link, frame);
        }
    }

    private void handleMessageFrame(int link, int type) {
        if (type == Frame.EXITED) {
            receiveMessage(link, HostMessage.BODY_ENDED);
        } else if (type == Frame.NEED_HOME) {
            receiveMessage(link, HostMessage.NEEDS_HOME);
        }
    }

    private void receiveMessage(int link, HostMessage message) {
        if (bodyLink == link && residency.receive(message)) {
            handleMessage(message);
        }
    }

    private void handleMessage(HostMessage message) {
        switch (message) {
            case NEEDS_HOME -> orderMove(0);
            case BODY_ENDED -> world.original = Original.GONE; // the deputy ends in the same way as its body
            case STREAM_BROKEN -> reportLost();
        }
    }

    /** Ends a move, and handles the messages that arrived during the move. */
    void endMove() {
        Set<HostMessage> messages = residency.endMove();
        if (bodyLink >= 0 && world.rules.contains(Rule.MESSAGES_ARE_STORED)) {
            messages.forEach(this::handleMessage);
        }
        if (world.original == Original.GONE) {
            markProcessEnded();
        }
    }

    void reportLost() {
        if (residency.state() == State.LOST) {
            return;
        }
        world.reportLost(journalBody());
        residency.markLost();
        forgetBody();
    }

    private void markProcessEnded() {
        if (residency.state() != State.LOST) {
            residency.markEnded();
            forgetBody();
        }
    }

    private void forgetBody() {
        journal = null;
        if (bodyLink >= 0) {
            releaseLink(bodyLink);
        }
        bodyLink = -1;
        servedLink = -1;
    }

    void releaseLink(int link) {
        send(link, Frame.RELEASE, 0);
        wires.close(link, ModelWires.HOME);
    }

    /**
     * Performs the check for ended processes, which runs every 0.5 s in the product. Returns whether the process has
     * ended.
     */
    boolean checkOriginal() {
        State state = residency.state();
        boolean known = state != State.LOST && state != State.ENDED;
        if (!up || recovering() || !known || world.original != Original.GONE || bodyLink >= 0) {
            return false;
        }
        markProcessEnded();
        return true;
    }
}
