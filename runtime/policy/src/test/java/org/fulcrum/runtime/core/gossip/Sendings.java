package org.fulcrum.runtime.core.gossip;

import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Creates random times and receivers for gossip messages. Each node sends one message per period to one random other
 * node. Each period is up to a tenth shorter or longer. Nodes begin at random moments of the first period.
 */
final class Sendings {
    private final long ticksPerPeriod;
    private final long[] nextSendAt;
    private final SplittableRandom random;
    private long endTicks;

    /** Handles one message at a time. */
    interface Receiver {
        void receive(int from, int to, long atTicks);
    }

    Sendings(int nodes, long ticksPerPeriod, long seed) {
        this.ticksPerPeriod = ticksPerPeriod;
        this.random = new SplittableRandom(seed);
        this.nextSendAt = random.longs(nodes, 0, ticksPerPeriod).toArray();
    }

    /** Runs one more period. Passes its messages to the receiver in the order of time. */
    void runPeriod(Receiver receiver) {
        endTicks += ticksPerPeriod;
        int nodes = nextSendAt.length;
        // A period has at least 0.9 of its normal length, so no node sends more than twice.
        long[] sendings = new long[2 * nodes];
        int count = 0;
        for (int node = 0; node < nodes; node++) {
            while (nextSendAt[node] < endTicks) {
                sendings[count++] = nextSendAt[node] * nodes + node;
                nextSendAt[node] += ticksPerPeriod + random.nextLong(-ticksPerPeriod / 10, ticksPerPeriod / 10 + 1);
            }
        }
        Arrays.sort(sendings, 0, count);
        for (int i = 0; i < count; i++) {
            int from = (int) (sendings[i] % nodes);
            int to = random.nextInt(nodes - 1);
            receiver.receive(from, to < from ? to : to + 1, sendings[i] / nodes);
        }
    }

    /** Returns the end of the latest period. */
    long nowTicks() {
        return endTicks;
    }
}
