package org.fulcrum.chaos;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.locks.Lock;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeLink;
import org.fulcrum.lab.NodeRuntime;

/**
 * Causes random faults, one at a time, until this object is closed. All nodes can be affected, also the home nodes of
 * programs.
 */
final class Faults implements AutoCloseable {
    private static final List<String> VICTIMS = Chaos.NODES;
    private static final long STOP_MILLIS = 3_000;
    static final long CUT_MILLIS = 2_000;

    /** Max duration of a long fault of a link. The other nodes exclude a node after about 10 s. */
    private static final long MAX_OUTAGE_MILLIS = 15_000;

    private static final int FLAPS = 6;
    private static final long MAX_FLAP_MILLIS = 1_500;
    private static final long MIN_PAUSE_MILLIS = 500;
    private static final long MAX_PAUSE_MILLIS = 3_000;

    private final Lab lab;
    private final Tally tally;
    private final Lock startLock;
    private final Random random;
    private final Thread thread;
    private volatile boolean closed;

    /** Kinds of faults. */
    private enum Kind {
        /** The runtime is paused for 3 s. */
        STOP,
        /** The node is disconnected from the network for 2 s. */
        CUT,
        /** The node's packets to one or both other nodes are dropped for 2 to 15 s. Their packets still arrive. */
        ONE_WAY,
        /** The node's link goes down and up 6 times, each time for at most 1.5 s. */
        FLAP,
        /** The runtime is killed, and a new runtime is started. */
        KILL
    }

    private Faults(Lab lab, ChaosOptions options, Tally tally, Lock startLock) {
        this.lab = lab;
        this.startLock = startLock;
        this.tally = tally;
        random = new Random(~options.seed());
        thread = Thread.ofPlatform().daemon().name("faults").unstarted(this::run);
    }

    /**
     * Starts to cause faults, if the options ask for them.
     *
     * @param startLock lock that is locked during a fault of a runtime, because programs cannot be started then
     */
    static Faults startIfWanted(Lab lab, ChaosOptions options, Tally tally, Lock startLock) {
        Faults faults = new Faults(lab, options, tally, startLock);
        if (options.faults()) {
            faults.thread.start();
        }
        return faults;
    }

    private void run() {
        try {
            while (!closed) {
                Thread.sleep(random.nextLong(MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS));
                String victim = VICTIMS.get(random.nextInt(VICTIMS.size()));
                Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
                if (!closed) {
                    cause(kind, victim);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | AssertionError failed) {
            tally.addDivergence("faults", String.valueOf(failed.getMessage())); // for example, a node has not rejoined
        }
    }

    private void cause(Kind kind, String victim) throws InterruptedException {
        NodeRuntime runtime = new NodeRuntime(lab, victim, ChaosLab.NODE_TIMEOUT);
        NodeLink link = new NodeLink(lab, victim);
        switch (kind) {
            case STOP, KILL -> disturbRuntime(kind, victim, runtime);
            case CUT -> cut(link, CUT_MILLIS);
            case ONE_WAY -> {
                List<String> receivers = new ArrayList<>(List.of(others(victim)));
                Collections.shuffle(receivers, random);
                link.dropPacketsTo(receivers.subList(0, 1 + random.nextInt(receivers.size())));
                Thread.sleep(random.nextLong(CUT_MILLIS, MAX_OUTAGE_MILLIS));
                link.deliverPackets();
            }
            case FLAP -> {
                for (int i = 0; i < FLAPS; i++) {
                    cut(link, random.nextLong(MAX_FLAP_MILLIS));
                    Thread.sleep(random.nextLong(MAX_FLAP_MILLIS));
                }
            }
        }
        runtime.awaitConnected(others(victim));
        tally.countFault(kind.name().toLowerCase(Locale.ROOT).replace('_', '-'));
    }

    private static void cut(NodeLink link, long millis) throws InterruptedException {
        link.cut();
        Thread.sleep(millis);
        link.restore();
    }

    private void disturbRuntime(Kind kind, String victim, NodeRuntime runtime) throws InterruptedException {
        startLock.lock();
        try {
            if (kind == Kind.STOP) {
                runtime.pause();
                Thread.sleep(STOP_MILLIS);
                runtime.resume();
            } else {
                runtime.kill();
                tally.killed(victim);
                runtime.awaitEnd();
                runtime.start(others(victim));
            }
        } finally {
            startLock.unlock();
        }
    }

    /** Returns the names of all other nodes. */
    static String[] others(String node) {
        return Chaos.NODES.stream().filter(n -> !n.equals(node)).toArray(String[]::new);
    }

    @Override
    public void close() {
        closed = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
