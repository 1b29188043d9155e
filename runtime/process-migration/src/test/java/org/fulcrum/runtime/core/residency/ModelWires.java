package org.fulcrum.runtime.core.residency;

import java.util.Arrays;

/**
 * Connections between the home node and the hosts. They behave like TCP: the frames of one direction arrive in order,
 * and each arrives once. If a connection breaks, all frames after some point are lost.
 *
 * <p>A frame is one long that contains a type, the number of an order and a value. End 0 of a wire is at home, and end
 * 1 is at the host.
 */
final class ModelWires {
    static final int HOME = 0;
    static final int HOST = 1;
    static final int MAX_WIRES = 48;
    private static final int MAX_FRAMES = 32;

    private final long[] frames = new long[MAX_WIRES * 2 * MAX_FRAMES];
    private final int[] head = new int[MAX_WIRES * 2];
    private final int[] count = new int[MAX_WIRES * 2];
    private final boolean[] closed = new boolean[MAX_WIRES * 2];
    private final boolean[] broken = new boolean[MAX_WIRES];
    private int wireCount;

    void reset() {
        Arrays.fill(head, 0, wireCount * 2, 0);
        Arrays.fill(count, 0, wireCount * 2, 0);
        Arrays.fill(closed, 0, wireCount * 2, false);
        Arrays.fill(broken, 0, wireCount, false);
        wireCount = 0;
    }

    int wireCount() {
        return wireCount;
    }

    boolean isFull() {
        return wireCount == MAX_WIRES;
    }

    int connect() {
        return wireCount++;
    }

    static long frame(int type, int order, int value) {
        return type | (long) order << 8 | (long) value << 32;
    }

    static int type(long frame) {
        return (int) (frame & 0xff);
    }

    static int order(long frame) {
        return (int) (frame >>> 8) & 0xffffff;
    }

    static int value(long frame) {
        return (int) (frame >>> 32);
    }

    /** Sends a frame. Returns false if the sender can already know that the frame will not arrive. */
    boolean send(int wire, int from, long frame) {
        if (closed[wire * 2 + from] || broken[wire]) {
            return false;
        }
        int to = wire * 2 + 1 - from;
        if (!closed[to]) {
            if (count[to] == MAX_FRAMES) {
                throw new IllegalStateException("more than " + MAX_FRAMES + " unread frames");
            }
            frames[to * MAX_FRAMES + (head[to] + count[to]++) % MAX_FRAMES] = frame;
        }
        return true;
    }

    boolean hasFrame(int wire, int end) {
        return !closed[wire * 2 + end] && count[wire * 2 + end] > 0;
    }

    long take(int wire, int end) {
        int queue = wire * 2 + end;
        long frame = frames[queue * MAX_FRAMES + head[queue]];
        head[queue] = (head[queue] + 1) % MAX_FRAMES;
        count[queue]--;
        return frame;
    }

    /** Returns whether an end has read all frames and can see that no more will arrive. */
    boolean isAtEnd(int wire, int end) {
        return isOpen(wire, end) && count[wire * 2 + end] == 0 && isOtherEndGone(wire, end);
    }

    /** Returns whether an end has not closed the wire. */
    boolean isOpen(int wire, int end) {
        return !closed[wire * 2 + end];
    }

    /**
     * Returns whether the other end has closed the wire, or the wire is broken. Some of its frames may still be unread.
     */
    boolean isOtherEndGone(int wire, int end) {
        return broken[wire] || closed[wire * 2 + 1 - end];
    }

    void close(int wire, int end) {
        closed[wire * 2 + end] = true;
        count[wire * 2 + end] = 0;
    }

    /** Breaks a wire. In each direction, at most {@code maxArriving} of the unread frames still arrive. */
    void breakWire(int wire, int maxArriving) {
        broken[wire] = true;
        count[wire * 2] = Math.min(count[wire * 2], maxArriving);
        count[wire * 2 + 1] = Math.min(count[wire * 2 + 1], maxArriving);
    }

    boolean isBroken(int wire) {
        return broken[wire];
    }
}
