package org.fulcrum.runtime.core.residency;

import java.util.Arrays;
import java.util.EnumSet;
import org.fulcrum.runtime.core.residency.HostedBody.State;

/**
 * The hosts of the model, with their bodies. As in the product, a {@link HostedBody} decides about each body. This
 * class does the rest of the work of the product's {@code guest} package: it reads frames and executes orders. It works
 * in single steps, and any event may come between two steps.
 */
final class ModelHosts {
    static final int MAX_BODIES = 24;
    private static final int MAX_ORDERS = 8;

    final HostedBody[] machine = new HostedBody[MAX_BODIES];
    final int[] host = new int[MAX_BODIES];
    final int[] epoch = new int[MAX_BODIES];
    /** Number of calls that are done, according to the program's memory in this body. */
    final int[] callsDone = new int[MAX_BODIES];
    /** Sequence of the call that has no result yet; 0 if there is none. */
    final int[] callSequence = new int[MAX_BODIES];

    final int[] callNumber = new int[MAX_BODIES];
    /** Whether the program waits in a call that only its home node can execute. */
    final boolean[] waitsForHome = new boolean[MAX_BODIES];

    final boolean[] alive = new boolean[MAX_BODIES];
    final boolean[] killed = new boolean[MAX_BODIES];
    /**
     * The pages that have arrived, identified by the number of calls that were done when they were captured; -1 if
     * there are none.
     */
    final int[] arrivedPages = new int[MAX_BODIES];
    /**
     * Whether home may report the process as lost: the host died, the connection broke although no node died, or home
     * did not reconnect in time.
     */
    final boolean[] cutOff = new boolean[MAX_BODIES];

    private final boolean[] homeRequested = new boolean[MAX_BODIES];
    private final int[] image = new int[MAX_BODIES];
    private final int[] callCounts = new int[MAX_BODIES];
    private final int[] currentWire = new int[MAX_BODIES];
    private final long[] orders = new long[MAX_BODIES * MAX_ORDERS];
    private final int[] orderWires = new int[MAX_BODIES * MAX_ORDERS];
    private final int[] orderCounts = new int[MAX_BODIES];
    private final boolean[] cancelSent = new boolean[MAX_BODIES];

    private final int[] bodyOf = new int[ModelWires.MAX_WIRES];
    private final long[] lineNumbers = new long[ModelWires.MAX_WIRES];
    private final boolean[] attached = new boolean[ModelWires.MAX_WIRES];
    private final long[] takenFrames = new long[ModelWires.MAX_WIRES];

    private final ModelWires wires;
    private final EnumSet<Rule> rules;
    private long attachCount;
    int bodyCount;

    ModelHosts(ModelWires wires, EnumSet<Rule> rules) {
        this.wires = wires;
        this.rules = rules;
    }

    void reset() {
        Arrays.fill(callSequence, 0, bodyCount, 0);
        Arrays.fill(waitsForHome, 0, bodyCount, false);
        Arrays.fill(homeRequested, 0, bodyCount, false);
        Arrays.fill(killed, 0, bodyCount, false);
        Arrays.fill(cutOff, 0, bodyCount, false);
        Arrays.fill(cancelSent, 0, bodyCount, false);
        Arrays.fill(callCounts, 0, bodyCount, 0);
        Arrays.fill(orderCounts, 0, bodyCount, 0);
        Arrays.fill(takenFrames, 0);
        Arrays.fill(attached, false);
        Arrays.fill(bodyOf, -1);
        bodyCount = 0;
        attachCount = 0;
    }

    /** Adds a new body, for which home has opened a connection. Returns the number of the body. */
    int addBody(int hostNumber, int wire) {
        int b = bodyCount++;
        machine[b] = new HostedBody();
        host[b] = hostNumber;
        alive[b] = true;
        arrivedPages[b] = -1;
        currentWire[b] = wire;
        bodyOf[wire] = b;
        lineNumbers[wire] = 0;
        attached[wire] = true;
        return b;
    }

    /** Adds a connection with which a restarted home asks for its body. */
    void addReconnection(int wire, int body, long number) {
        bodyOf[wire] = body;
        lineNumbers[wire] = number;
        attached[wire] = false;
    }

    int bodyOf(int wire) {
        return bodyOf[wire];
    }

    /** Returns the wire on which a body sends. */
    int wireOf(int body) {
        return currentWire[body];
    }

    /** Performs one step of the thread that reads a wire at the host. Returns false if there is nothing to do. */
    boolean readFrame(int wire) {
        if (takenFrames[wire] != 0) {
            long frame = takenFrames[wire];
            takenFrames[wire] = 0;
            handleFrame(wire, frame);
            return true;
        }
        if (wires.hasFrame(wire, ModelWires.HOST)) {
            takenFrames[wire] = wires.take(wire, ModelWires.HOST);
            return true;
        }
        if (wires.isAtEnd(wire, ModelWires.HOST)) {
            wires.close(wire, ModelWires.HOST);
            if (attached[wire] && machine[bodyOf[wire]].lineBroke(lineNumbers[wire]) == HostedBody.AfterBreak.END) {
                endBody(bodyOf[wire]);
            }
            return true;
        }
        return false;
    }

    private void handleFrame(int wire, long frame) {
        int b = bodyOf[wire];
        int type = ModelWires.type(frame);
        if (type == Frame.OPEN) {
            wires.send(wire, ModelWires.HOST, ModelWires.frame(alive[b] ? Frame.OPENED : Frame.REFUSED, 0, 0));
            if (alive[b]) {
                takenFrames[wire] = ModelWires.frame(Frame.ATTACH, 0, 0);
            } else {
                wires.close(wire, ModelWires.HOST);
            }
            return;
        }
        if (type == Frame.ATTACH) {
            attach(wire, b);
            return;
        }
        HostedBody hostedBody = machine[b];
        long from = rules.contains(Rule.OLD_LINES_ARE_IGNORED) ? lineNumbers[wire] : lineNumbers[currentWire[b]];
        switch (type) {
            case Frame.STOP -> {
                if (hostedBody.stop(from)) {
                    queueOrder(b, wire, frame);
                }
            }
            case Frame.RUN -> {
                if (hostedBody.acceptsOrdersFrom(from) && hostedBody.run()) {
                    answer(wire, Frame.RUNNING, frame, 0);
                }
            }
            case Frame.CALL_RESULT -> {
                if (hostedBody.acceptsOrdersFrom(from)) {
                    handleResult(b, frame);
                }
            }
            case Frame.RELEASE -> {
                if (hostedBody.acceptsOrdersFrom(from)) {
                    endBody(b);
                }
            }
            case Frame.PREPARE -> {
                epoch[b] = ModelWires.value(frame);
                answer(wire, Frame.PREPARED, frame, 0);
            }
            case Frame.THAW -> {
                if (hostedBody.acceptsOrdersFrom(from)) {
                    queueOrder(b, wire, ModelWires.frame(Frame.THAW, ModelWires.order(frame), hostedBody.stopCount()));
                }
            }
            default -> {
                if (hostedBody.acceptsOrdersFrom(from)) {
                    queueOrder(b, wire, frame);
                }
            }
        }
    }

    private void attach(int wire, int b) {
        long number = rules.contains(Rule.LATEST_LINE_COUNTS) ? lineNumbers[wire] : 1_000_000 + ++attachCount;
        if (!machine[b].reattach(number)) {
            wires.close(wire, ModelWires.HOST);
            return;
        }
        lineNumbers[wire] = number;
        attached[wire] = true;
        wires.send(wire, ModelWires.HOST, ModelWires.frame(Frame.REATTACHED, 0, machine[b].isFrozen() ? 1 : 0));
        int oldWire = currentWire[b];
        currentWire[b] = wire;
        if (rules.contains(Rule.OLD_LINES_ARE_IGNORED)) {
            wires.close(oldWire, ModelWires.HOST);
        }
        if (callSequence[b] != 0) {
            wires.send(wire, ModelWires.HOST, ModelWires.frame(Frame.CALL, callNumber[b], callSequence[b]));
        }
        if (homeRequested[b]) {
            wires.send(wire, ModelWires.HOST, ModelWires.frame(Frame.NEED_HOME, 0, 0));
        }
        if (killed[b]) {
            wires.send(wire, ModelWires.HOST, ModelWires.frame(Frame.EXITED, 0, 0));
        }
    }

    private void handleResult(int b, long frame) {
        if (callSequence[b] == ModelWires.value(frame)) {
            callSequence[b] = 0;
            if (ModelWires.order(frame) == 0) {
                callsDone[b] = callNumber[b];
            } // else the call was cancelled without effect, and the program repeats it
        }
    }

    private void queueOrder(int b, int wire, long frame) {
        int slot = b * MAX_ORDERS + orderCounts[b]++;
        orders[slot] = frame;
        orderWires[slot] = wire;
    }

    private void answer(int wire, int type, long order, int value) {
        wires.send(wire, ModelWires.HOST, ModelWires.frame(type, ModelWires.order(order), value));
    }

    /** Executes an order for a body. Returns false if there is none or it must wait. */
    boolean executeOrder(int b, int choice, World world) {
        if (orderCounts[b] == 0 || !alive[b]) {
            return false;
        }
        int index = rules.contains(Rule.ORDERS_RUN_IN_SEQUENCE) ? 0 : choice % orderCounts[b];
        int slot = b * MAX_ORDERS + index;
        long order = orders[slot];
        int wire = rules.contains(Rule.OLD_LINES_ARE_IGNORED) ? orderWires[slot] : currentWire[b];
        if (!performOrder(b, order, wire, world)) {
            return false;
        }
        removeOrder(b, index);
        return true;
    }

    private void removeOrder(int b, int index) {
        int slot = b * MAX_ORDERS + index;
        int laterOrders = --orderCounts[b] - index;
        System.arraycopy(orders, slot + 1, orders, slot, laterOrders);
        System.arraycopy(orderWires, slot + 1, orderWires, slot, laterOrders);
    }

    /** Executes an order. Returns false if the order must wait. */
    private boolean performOrder(int b, long order, int wire, World world) {
        int value = ModelWires.value(order);
        switch (ModelWires.type(order)) {
            case Frame.REBUILD -> {
                if (arrivedPages[b] < 0) {
                    return false;
                }
                world.check(arrivedPages[b] == value, "pages and threads are from different moments");
                callsDone[b] = value;
                if (killed[b] || !machine[b].markBuilt()) {
                    answer(wire, Frame.FAILED, order, 0);
                } else {
                    answer(wire, Frame.READY, order, 0);
                }
            }
            case Frame.STOP -> {
                return stopBody(b, order, wire);
            }
            case Frame.SEND_PAGES -> {
                if (world.sendPages(value, image[b])) {
                    answer(wire, Frame.PAGES_SENT, order, 0);
                } else {
                    answer(wire, Frame.FAILED, order, 0);
                }
            }
            case Frame.THAW -> {
                machine[b].thaw(value);
                answer(wire, Frame.THAWED, order, 0);
            }
            default -> throw new IllegalStateException("order " + ModelWires.type(order));
        }
        return true;
    }

    private boolean stopBody(int b, long order, int wire) {
        if (killed[b]) {
            answer(wire, Frame.FAILED, order, 0);
            return true;
        }
        if (!rules.contains(Rule.ORDERS_RUN_IN_SEQUENCE)) {
            machine[b].stop(lineNumbers[currentWire[b]]); // as in an earlier version, this thread marks the body
        }
        if (callSequence[b] != 0) {
            boolean first = !cancelSent[b];
            if (first) {
                wires.send(currentWire[b], ModelWires.HOST, ModelWires.frame(Frame.CANCEL, 0, 0));
                cancelSent[b] = true;
            }
            return false;
        }
        cancelSent[b] = false;
        waitsForHome[b] = false; // the program repeats its call on the node where it resumes
        homeRequested[b] = false;
        image[b] = callsDone[b];
        answer(wire, Frame.IMAGE, order, callsDone[b]);
        return true;
    }

    /**
     * Lets a waiting order fail, because the threads cannot be stopped in time or the pages do not arrive. Returns
     * false if no order waits.
     */
    boolean failOrder(int b) {
        if (orderCounts[b] == 0 || !alive[b]) {
            return false;
        }
        long order = orders[b * MAX_ORDERS];
        int type = ModelWires.type(order);
        boolean waits = type == Frame.REBUILD && arrivedPages[b] < 0 || type == Frame.STOP && callSequence[b] != 0;
        if (!waits) {
            return false;
        }
        cancelSent[b] = false;
        answer(orderWires[b * MAX_ORDERS], Frame.FAILED, order, 0);
        removeOrder(b, 0);
        return true;
    }

    /** Returns whether the program can run in this body. */
    boolean canCompute(int b) {
        return alive[b] && !killed[b] && machine[b].state() == State.RUNNING;
    }

    /** Lets the program make its next call. The last call ends the program. */
    boolean makeCall(int b, boolean last) {
        if (!canCompute(b) || callSequence[b] != 0 || waitsForHome[b]) {
            return false;
        }
        callSequence[b] = epoch[b] * 4096 + ++callCounts[b];
        callNumber[b] = last ? World.EXIT_CALL : callsDone[b] + 1;
        wires.send(currentWire[b], ModelWires.HOST, ModelWires.frame(Frame.CALL, callNumber[b], callSequence[b]));
        return true;
    }

    /** Lets the program make a call that only its home node can execute. */
    boolean requestHome(int b) {
        if (!canCompute(b) || callSequence[b] != 0 || waitsForHome[b]) {
            return false;
        }
        waitsForHome[b] = true;
        homeRequested[b] = true;
        wires.send(currentWire[b], ModelWires.HOST, ModelWires.frame(Frame.NEED_HOME, 0, 0));
        return true;
    }

    /** Kills a body, as the kernel of the host does if it has too little memory. */
    boolean killBody(int b) {
        if (!alive[b] || killed[b]) {
            return false;
        }
        killed[b] = true;
        callSequence[b] = 0;
        waitsForHome[b] = false;
        if (machine[b].state() == State.RUNNING || machine[b].state() == State.FROZEN) {
            wires.send(currentWire[b], ModelWires.HOST, ModelWires.frame(Frame.EXITED, 0, 0));
        } else if (machine[b].state() == State.READY) {
            endBody(b);
        }
        return true;
    }

    /** Ends a body whose home node has not reconnected in time. Returns false if the body does not end. */
    boolean endIfDisconnected(int b) {
        if (alive[b] && machine[b].endIfDisconnected(lineNumbers[currentWire[b]])) {
            endBody(b);
            return true;
        }
        return false;
    }

    private void endBody(int b) {
        machine[b].end();
        alive[b] = false;
        wires.close(currentWire[b], ModelWires.HOST);
        orderCounts[b] = 0;
    }

    /** Kills the runtime of a host and all its bodies. A new runtime starts at once. */
    void crashHost(int hostNumber) {
        for (int b = 0; b < bodyCount; b++) {
            if (host[b] == hostNumber) {
                cutOff[b] |= alive[b];
                endBody(b);
            }
        }
        for (int w = 0; w < wires.wireCount(); w++) {
            if (bodyOf[w] >= 0 && host[bodyOf[w]] == hostNumber) {
                wires.close(w, ModelWires.HOST);
                takenFrames[w] = 0;
            }
        }
    }
}
