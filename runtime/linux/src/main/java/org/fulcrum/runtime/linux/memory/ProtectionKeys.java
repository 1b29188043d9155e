package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.XsaveLayout;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;

/**
 * Reads and restores the protection keys of a stopped process (pkeys(7)). In a set of keys, bit n stands for key n. The
 * rights of a thread for each key are in a register, and travel with its vector state. Confined to the tracer thread.
 */
public final class ProtectionKeys {
    /** Number of keys of x86-64. Every process has key 0. */
    private static final int KEYS = 16;

    /** The last page below 2^47, which the kernel does not map. */
    private static final long UNMAPPED_PAGE = 0x7fff_ffff_f000L;

    private final TracedProcess process;

    public ProtectionKeys(TracedProcess process) {
        this.process = process;
    }

    /**
     * Returns the allocated keys. No call reports them, but pkey_mprotect(2) checks the key before the address
     * (mm/mprotect.c, do_mprotect_pkey).
     */
    public int allocated() {
        long[] results = process.batch(
                process.leader(),
                keys(-1).mapToObj(key ->
                                Step.tolerant("pkey_mprotect", Nr.PKEY_MPROTECT, UNMAPPED_PAGE, PAGE_BYTES, 0, key))
                        .toList());
        return keys(-1).filter(key -> results[key - 1] == -Errno.ENOMEM)
                .map(key -> 1 << key)
                .sum();
    }

    /**
     * Allocates the keys that an image needs. These include keys that the program has freed, but that mappings still
     * have. Must come before the mappings are made, because the kernel takes a key for memory that may only be
     * executed.
     *
     * @return whether the process has all these keys now
     */
    boolean allocate(ProcessImage image) {
        int wanted = image.settings().protectionKeys() | usedBy(image.mappings());
        if (wanted == 0) {
            return true;
        }
        // The kernel chooses the number of a new key. So the process takes all keys, and frees the unwanted ones.
        process.batch(
                process.leader(), Collections.nCopies(KEYS - 1, Step.tolerant("pkey_alloc", Nr.PKEY_ALLOC, 0, 0)));
        process.batch(process.leader(), freeSteps(~wanted));
        return allocated() == wanted;
    }

    /**
     * Returns the steps that give the mappings of an image their keys, and free the keys that the program does not
     * have.
     *
     * @param before mappings that the process had before; those that were kept still have their old keys
     */
    static List<Step> finishSteps(ProcessImage image, List<Vma> before) {
        List<Vma> keyed = before.stream().filter(v -> v.protectionKey() != 0).toList();
        List<Step> steps = new ArrayList<>();
        for (Vma v : image.mappings()) {
            boolean hadKey = v.protection() != Vma.EXEC && keyed.stream().anyMatch(k -> k.overlaps(v.start(), v.end()));
            if (v.protectionKey() != 0 || hadKey) {
                steps.add(Step.tolerant(
                        "pkey_mprotect", Nr.PKEY_MPROTECT, v.start(), v.length(), v.protection(), v.protectionKey()));
            }
        }
        steps.addAll(freeSteps(~image.settings().protectionKeys()));
        return steps;
    }

    /**
     * Lets the first thread access the memory of all keys, because the kernel also checks keys in system calls. The
     * thread gets its own rights back with its vector state, before it resumes the program.
     */
    void allowFullAccess() {
        int tid = process.hostTid(process.leader());
        process.ptrace()
                .setExtendedState(
                        tid, XsaveLayout.withAccessToAllKeys(process.ptrace().extendedState(tid)));
    }

    private static int usedBy(List<Vma> mappings) {
        return mappings.stream().mapToInt(v -> 1 << v.protectionKey()).reduce(0, (a, b) -> a | b) & ~1;
    }

    private static List<Step> freeSteps(int set) {
        return keys(set)
                .mapToObj(key -> Step.tolerant("pkey_free", Nr.PKEY_FREE, key))
                .toList();
    }

    private static IntStream keys(int set) {
        return IntStream.range(1, KEYS).filter(key -> (set & 1 << key) != 0);
    }
}
