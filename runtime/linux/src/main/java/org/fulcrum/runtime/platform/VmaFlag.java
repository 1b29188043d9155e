package org.fulcrum.runtime.platform;

import java.util.Arrays;
import java.util.List;

/**
 * Properties of a mapping besides its protection. The kernel reports them in the VmFlags line of /proc/PID/smaps
 * (proc_pid_smaps(5)). Programs set them with madvise(2), mlock2(2), mseal(2) or mmap(2).
 */
public enum VmaFlag {
    /** Locked in memory: mlock(2). */
    LOCKED(1, "lo", -1, -1),
    /** Grows towards lower addresses when touched: MAP_GROWSDOWN. */
    GROWS_DOWN(2, "gd", -1, -1),
    /** Not copied to child processes: MADV_DONTFORK. */
    NOT_FORKED(4, "dc", 10, 11),
    /** Filled with zeros in child processes: MADV_WIPEONFORK. */
    WIPED_ON_FORK(8, "wf", 18, 19),
    /** Not part of a core dump: MADV_DONTDUMP. */
    NOT_DUMPED(16, "dd", 16, 17),
    /** Pages with equal content may be merged: MADV_MERGEABLE. */
    MERGEABLE(32, "mg", 12, 13),
    /** Large pages are wanted: MADV_HUGEPAGE. Only MADV_NOHUGEPAGE ends this. */
    HUGE(64, "hg", 14, -1),
    /** Large pages are not allowed: MADV_NOHUGEPAGE. Only MADV_HUGEPAGE ends this. */
    NOT_HUGE(128, "nh", 15, -1),
    /** Read in random order: MADV_RANDOM. */
    RANDOM(256, "rr", 1, 0),
    /** Read in sequential order: MADV_SEQUENTIAL. */
    SEQUENTIAL(512, "sr", 2, 0),
    /** Can never be changed again: mseal(2). */
    SEALED(1024, "sl", -1, -1),
    /** Guard pages: MADV_GUARD_INSTALL. The kernel does not report them in VmFlags, so "guard" never occurs there. */
    GUARD(2048, "guard", 102, 103),
    /** A private mapping of a file in which no page was written. The kernel does not report this in VmFlags either. */
    UNCHANGED(4096, "unchanged", -1, -1);

    private final int bit;
    private final String letters;
    private final int advice;
    private final int oppositeAdvice;

    VmaFlag(int bit, String letters, int advice, int contrary) {
        this.bit = bit;
        this.letters = letters;
        this.advice = advice;
        this.oppositeAdvice = contrary;
    }

    /** Returns the bit of this flag in {@link Vma#flags} and in messages between nodes. */
    public int bit() {
        return bit;
    }

    /** Returns the bits of all flags in a VmFlags line. */
    public static int bits(String flags) {
        List<String> words = Arrays.asList(flags.strip().split(" +"));
        return Arrays.stream(values())
                .filter(t -> words.contains(t.letters))
                .mapToInt(VmaFlag::bit)
                .sum();
    }

    /**
     * Returns the advice that gives a mapping the wanted flags. Some flags exclude each other, so unwanted flags are
     * removed first.
     *
     * @param now bits of the current flags
     * @param wanted bits of the wanted flags
     * @return values for madvise(2)
     */
    public static List<Integer> advice(int now, int wanted) {
        if (now == wanted) {
            return List.of();
        }
        List<VmaFlag> lost = Arrays.stream(values())
                .filter(t -> t.oppositeAdvice >= 0 && (now & ~wanted & t.bit()) != 0)
                .toList();
        List<VmaFlag> gained = Arrays.stream(values())
                .filter(t -> t.advice >= 0 && (wanted & ~now & t.bit()) != 0)
                .toList();
        return java.util.stream.Stream.concat(
                        lost.stream().map(t -> t.oppositeAdvice),
                        gained.stream().map(t -> t.advice))
                .toList();
    }
}
