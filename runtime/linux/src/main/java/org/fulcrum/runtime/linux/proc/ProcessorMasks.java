package org.fulcrum.runtime.linux.proc;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.ThreadScheduling;

/**
 * The affinities of a body's threads (sched_setaffinity(2)). They are stored, but not applied. Their numbers mean
 * processors of the home node. A host may lack these, and guests from several homes would crowd on the same ones.
 * Thread-safe.
 */
public final class ProcessorMasks {
    /** The mask of a thread that has ended its restriction. At home, this replaces the mask of the deputy's thread. */
    private static final byte[] ALL = Scheduling.allProcessors();

    private final BitSet host;
    private final BitSet hostAndHome;
    private final Map<Integer, byte[]> byTid = new ConcurrentHashMap<>();

    /** Creates the masks for a body, with the processors of both nodes. */
    public ProcessorMasks(byte[] hostProcessors, byte[] homeProcessors) {
        host = BitSet.valueOf(hostProcessors);
        hostAndHome = BitSet.valueOf(homeProcessors);
        hostAndHome.or(host);
    }

    /** Stores the masks of an arriving program, and returns its image without them. */
    public ProcessImage takeFrom(ProcessImage image) {
        image.threads().stream()
                .filter(t -> t.scheduling().processorMask().length > 0)
                .forEach(t -> byTid.put(t.tid(), t.scheduling().processorMask()));
        return image.mapThreads(t -> withMask(t, new byte[0]));
    }

    /** Returns the image of a leaving program with its masks. */
    public ProcessImage restoreIn(ProcessImage image) {
        return image.mapThreads(t -> withMask(t, byTid.getOrDefault(t.tid(), new byte[0])));
    }

    /** Returns a thread with another mask. An empty mask means no restriction. */
    public static ThreadImage withMask(ThreadImage t, byte[] mask) {
        return t.withScheduling(new ThreadScheduling(
                t.scheduling().attributes(), mask, t.scheduling().timerSlackNanos()));
    }

    /**
     * Returns a mask for another set of processors: the n-th old processor becomes the n-th new one. Returns the empty
     * mask, which means no restriction, for a thread that has had all old processors.
     */
    public static byte[] translate(byte[] mask, BitSet from, BitSet to) {
        BitSet wanted = BitSet.valueOf(mask);
        int[] old = from.stream().toArray();
        int[] next = to.stream().toArray();
        BitSet result = new BitSet();
        if (next.length > 0 && !from.stream().allMatch(wanted::get)) {
            IntStream.range(0, old.length)
                    .filter(position -> wanted.get(old[position]))
                    .forEach(position -> result.set(next[position % next.length]));
        }
        return result.toByteArray();
    }

    /** Returns the processors of a thread. A thread without a restriction has those of the host. */
    public BitSet of(int tid) {
        byte[] mask = byTid.getOrDefault(tid, ALL);
        return Arrays.equals(mask, ALL) ? (BitSet) host.clone() : BitSet.valueOf(mask);
    }

    /** Sets the processors of a thread. Returns false if neither node has one of them. */
    public boolean set(int tid, byte[] wanted) {
        BitSet mask = BitSet.valueOf(wanted);
        mask.and(hostAndHome);
        if (!mask.isEmpty()) {
            byTid.put(tid, mask.equals(host) || mask.equals(hostAndHome) ? ALL : mask.toByteArray());
        }
        return !mask.isEmpty();
    }

    /** Gives a new thread the mask of its parent. */
    public void inherit(int parent, int child) {
        byte[] mask = byTid.get(parent);
        if (mask != null) {
            byTid.put(child, mask);
        }
    }

    /** Removes a thread that has ended. */
    public void remove(int tid) {
        byTid.remove(tid);
    }
}
