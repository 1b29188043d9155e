package org.fulcrum.runtime.linux.pages;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.VmaFlag;

/**
 * Finds guard pages: pages that a program cannot access although their mapping allows it (MADV_GUARD_INSTALL, since
 * Linux 6.13). The C library puts guard pages below the stacks of threads. The kernel reports them since Linux 6.15,
 * page by page.
 */
public final class GuardPages {
    private GuardPages() {}

    /**
     * Returns the mappings of a process, split where guard pages begin and end. Parts that consist of guard pages have
     * {@link VmaFlag#GUARD}.
     */
    public static List<Vma> splitMappings(int pid, List<Vma> mappings) {
        List<Vma> programMappings =
                mappings.stream().filter(v -> !v.kernelOwned()).toList();
        if (programMappings.isEmpty() || !Support.AVAILABLE) {
            return mappings;
        }
        List<PageRun> guards = PageScan.guards(
                pid,
                programMappings.getFirst().start(),
                programMappings.getLast().end());
        return guards.isEmpty()
                ? mappings
                : mappings.stream().flatMap(v -> split(v, guards).stream()).toList();
    }

    /** Returns the category of guard pages in a scan; 0 if this kernel does not report them. */
    static long category() {
        return Support.AVAILABLE ? ScanRequest.IS_GUARD : 0;
    }

    /** Whether this kernel reports guard pages. The check runs once, at the first use. */
    private static final class Support {
        static final boolean AVAILABLE = PageScan.reportsGuards();
    }

    /** Splits a mapping where guard pages begin and end. Returns the parts, ordered by address. */
    static List<Vma> split(Vma v, List<PageRun> guards) {
        List<Vma> parts = new ArrayList<>();
        long from = v.start();
        for (PageRun g : v.mailbox() ? List.<PageRun>of() : guards) {
            if (v.overlaps(g.start(), g.end())) {
                Vma guard = v.slice(g.start(), g.end());
                if (from < guard.start()) {
                    parts.add(v.slice(from, guard.start()));
                }
                parts.add(guard.withFlags(v.flags() | VmaFlag.GUARD.bit()));
                from = guard.end();
            }
        }
        if (from < v.end()) {
            parts.add(v.slice(from, v.end()));
        }
        return parts;
    }
}
