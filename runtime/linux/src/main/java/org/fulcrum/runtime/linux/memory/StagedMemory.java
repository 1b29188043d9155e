package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.MapFlags.MADV_DOFORK;
import static org.fulcrum.runtime.abi.MapFlags.MADV_DONTFORK;
import static org.fulcrum.runtime.abi.MapFlags.MADV_DONTNEED;
import static org.fulcrum.runtime.abi.MapFlags.MAP_FIXED_NOREPLACE;
import static org.fulcrum.runtime.abi.MapFlags.MAP_GROWSDOWN;
import static org.fulcrum.runtime.abi.MapFlags.MAP_PRIVATE_ANONYMOUS_NORESERVE;
import static org.fulcrum.runtime.abi.MapFlags.MREMAP_MAYMOVE_FIXED;
import static org.fulcrum.runtime.abi.Page.HUGE_PAGE_BYTES;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;
import static org.fulcrum.runtime.abi.Prctl.PR_GET_THP_DISABLE;
import static org.fulcrum.runtime.abi.Prctl.PR_SET_THP_DISABLE;

import java.io.IOException;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.pages.GuardPages;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.ProcessMemoryFile;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.platform.AreaPages;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.MemoryArea;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.VmaFlag;

/**
 * The pages that the target process of a move receives while the program still runs elsewhere. Each area lies at a
 * <em>place</em>, far from all other mappings of the process. In the pause, mremap(2) moves the page tables to the real
 * addresses, so no page is copied again. Thread-safe.
 */
public final class StagedMemory implements AutoCloseable {
    /** The kernel moves a whole table at once, if both addresses have the same offset in the range of the table. */
    private static final long GIGABYTE = 1L << 30;

    /** Min size of a range of outdated pages that is freed before the pause. */
    private static final long MIN_FREED_BYTES = 256 << 10;

    private final PageRun range;
    private Calls calls;
    private volatile ProcessMemoryFile memory;
    private final List<Vma> ownMappings;
    private volatile Places places = new Places(List.of(), List.of());
    private PageRuns staged = PageRuns.NONE;
    private long nextPlace;
    private boolean isOpen = true;
    private boolean isPassedOn;

    /** Executes system calls in the process. */
    public interface Calls {
        /** Returns the result of a call, or a negative errno. */
        long call(int nr, long... arguments);
    }

    /** Copies bytes of the runtime to an address of the process. */
    public interface Copier {
        /** Returns the number of copied bytes, or a negative errno. */
        long copy(long place, long from, long length);
    }

    private record Places(List<MemoryArea> areas, List<Long> addresses) {
        long of(long address) {
            int index = MemoryArea.indexAt(areas, address);
            return addresses.get(index) + address - areas.get(index).start();
        }

        /** Returns where pages lie. They must belong to the areas. */
        List<PageRun> of(Iterable<PageRun> pages) {
            List<PageRun> ranges = new ArrayList<>();
            for (PageRun run : pages) {
                for (long at = run.start(); at < run.end(); ) {
                    long end = Math.min(
                            run.end(), areas.get(MemoryArea.indexAt(areas, at)).end());
                    ranges.add(new PageRun(of(at), of(at) + end - at));
                    at = end;
                }
            }
            return ranges;
        }
    }

    /** Prepares a process, and takes over the file of its memory. */
    public StagedMemory(int pid, Calls calls, ProcessMemoryFile memory) throws IOException {
        this(pid, calls, memory, MemoryArea.STAGING);
    }

    /** Uses only a part of the addresses for staging, so that a process can have the pages of several programs. */
    public StagedMemory(int pid, Calls calls, ProcessMemoryFile memory, PageRun range) throws IOException {
        this.range = range;
        nextPlace = range.start();
        this.calls = calls;
        this.memory = memory;
        try {
            calls.call(Nr.MUNLOCKALL); // otherwise, the kernel may fill each new mapping
            calls.call(Nr.MUNMAP, range.start(), range.length());
            ownMappings = GuardPages.splitMappings(pid, ProcFs.mappingsWithFlags(pid));
        } catch (IOException | RuntimeException e) {
            memory.close();
            throw e;
        }
    }

    /**
     * Makes room for the pages of the next round. An area keeps the pages of its predecessor.
     *
     * @param existing all pages that the program has now
     * @throws KernelException if the process cannot get the mappings; it then has no staged page any more
     */
    public synchronized void arrange(AreaPages existing) throws IOException {
        if (!isOpen) {
            throw new IOException("the move has ended");
        }
        try {
            Places old = places;
            PageRuns inherited = MemoryArea.inheritedPages(existing.areas(), old.areas());
            old.of(MemoryArea.allPages(old.areas()).minus(inherited))
                    .forEach(unused -> calls.call(Nr.MUNMAP, unused.start(), unused.length()));
            places = new Places(
                    existing.areas(),
                    existing.areas().stream().map(area -> place(area, old)).toList());
            staged = staged.intersect(inherited);
            freeOutdated(existing.pages());
            keepSparseBlocksSmall(existing);
            staged = staged.plus(existing.pages());
        } catch (KernelException refused) {
            unmapAll();
            throw refused;
        }
    }

    private long place(MemoryArea area, Places old) {
        Optional<MemoryArea> predecessor = area.predecessorIn(old.areas());
        if (predecessor.isPresent() && area.end() <= predecessor.get().end()) {
            return old.of(area.start());
        }
        long step = area.length() >= GIGABYTE ? GIGABYTE : HUGE_PAGE_BYTES;
        long place = nextPlace + (area.start() - nextPlace & step - 1);
        if (place + area.length() > range.end()) {
            throw new KernelException("finding addresses for the copied memory", Errno.ENOMEM);
        }
        nextPlace = place + area.length() + HUGE_PAGE_BYTES;
        Vma v = area.asMapping();
        if (predecessor.isPresent()) {
            long oldBytes = predecessor.get().end() - area.start();
            require(Nr.MREMAP, old.of(area.start()), oldBytes, area.length(), MREMAP_MAYMOVE_FIXED, place);
        } else {
            int flags = MAP_PRIVATE_ANONYMOUS_NORESERVE | MAP_FIXED_NOREPLACE | (v.stack() ? MAP_GROWSDOWN : 0);
            require(Nr.MMAP, place, area.length(), v.protection(), flags, -1, 0);
            VmaFlag.advice(0, v.flags()).forEach(advice -> calls.call(Nr.MADVISE, place, area.length(), advice));
        }
        return place;
    }

    private void require(int nr, long... arguments) {
        Kernel.check(calls.call(nr, arguments), "mapping the copied memory");
    }

    private void freeOutdated(PageRuns existing) {
        PageRuns large = PageRuns.of(staged.minus(existing).stream()
                .filter(run -> run.length() >= MIN_FREED_BYTES)
                .toArray(PageRun[]::new));
        places.of(large).forEach(run -> require(Nr.MADVISE, run.start(), run.length(), MADV_DONTNEED));
        staged = staged.minus(large);
    }

    /** Works like {@link HugePages}, but needs only three calls of the process. */
    private void keepSparseBlocksSmall(AreaPages existing) throws IOException {
        List<Vma> mappings =
                existing.areas().stream().map(MemoryArea::asMapping).toList();
        PageRuns.Builder first = new PageRuns.Builder();
        HugePages.pagesToKeepSmall(existing.pages(), mappings).forEach(page -> first.add(page, page + PAGE_BYTES));
        PageRuns missing = first.build().minus(staged);
        if (missing.count() > 0) {
            NativeMemory zero = new NativeMemory(1);
            long setting = calls.call(Nr.PRCTL, PR_GET_THP_DISABLE, 0, 0, 0, 0);
            calls.call(Nr.PRCTL, PR_SET_THP_DISABLE, 1, 0, 0, 0);
            try {
                for (PageRun run : missing) {
                    write(run.start(), zero.address(), 1);
                    write(run.end() - 1, zero.address(), 1);
                }
            } finally {
                calls.call(Nr.PRCTL, PR_SET_THP_DISABLE, setting & 1, setting & ~1, 0, 0);
                Reference.reachabilityFence(zero);
            }
        }
    }

    /** Stores bytes of the runtime as the content of an address of the program. */
    public void write(long address, long from, long length) throws IOException {
        write(address, from, length, (place, start, bytes) -> memory.copy(true, place, start, bytes));
    }

    /** Like {@link #write(long, long, long)}, for a caller that has a quicker way into the process. */
    public void write(long address, long from, long length, Copier copier) throws IOException {
        Places now = places;
        for (long done = 0; done < length; ) {
            int index = MemoryArea.indexAt(now.areas(), address + done);
            if (index < 0) {
                throw new IOException("a page lies outside of the announced memory");
            }
            long bytes = Math.min(length - done, now.areas().get(index).end() - address - done);
            long written = copier.copy(now.of(address + done), from + done, bytes);
            if (written < 0) {
                throw new IOException("the process that receives the memory has ended, or has no memory left");
            }
            done += written;
        }
    }

    /** Lets the process create the pages of its long runs, so that a writer in another thread needs no page faults. */
    public synchronized void createPages() {
        HugePages.populate(places.of(staged), calls);
    }

    /**
     * Lets the later children of the process inherit the pages. Each of them can then take its part by {@link #adopt}.
     */
    public synchronized void passToChildren() {
        calls.call(Nr.MADVISE, range.start(), nextPlace - range.start(), MADV_DOFORK);
        isPassedOn = true;
    }

    /** Continues in a descendant that has inherited the pages, and takes over the file of its memory. */
    public synchronized void continueIn(Calls descendant, ProcessMemoryFile itsMemory) {
        memory.close();
        calls = descendant;
        memory = itsMemory;
    }

    /** Ends the staging. Returns the work that gives the kept pages of a captured program their real addresses. */
    public synchronized Adoption adopt(CapturedProcess captured) throws IOException {
        close();
        AreaPages kept = captured.kept();
        Places old = places;
        PageRuns inherited = MemoryArea.inheritedPages(kept.areas(), old.areas());
        PageRuns available = staged.intersect(inherited);
        if (kept.pages().minus(available).count() > 0) {
            throw new IOException("the image lists copied pages that have not arrived");
        }
        List<Step> steps = new ArrayList<>();
        if (isPassedOn) { // the mappings must have the flags that MemoryArea.asMapping reports
            steps.add(Step.tolerant("madvise", Nr.MADVISE, range.start(), nextPlace - range.start(), MADV_DONTFORK));
        }
        old.of(MemoryArea.allPages(old.areas()).minus(inherited))
                .forEach(unused -> steps.add(Step.of("munmap", Nr.MUNMAP, unused.start(), unused.length())));
        for (MemoryArea area : kept.areas()) {
            MemoryArea predecessor = area.predecessorIn(old.areas())
                    .orElseThrow(() -> new IOException("the image lists copied memory that has not arrived"));
            long oldBytes = Math.min(area.end(), predecessor.end()) - area.start();
            steps.add(Step.of(
                    "moving the copied memory",
                    Nr.MREMAP,
                    old.of(area.start()),
                    oldBytes,
                    area.length(),
                    MREMAP_MAYMOVE_FIXED,
                    area.start()));
        }
        available
                .minus(kept.pages())
                .minus(captured.pageRuns())
                .forEach(freed ->
                        steps.add(Step.of("madvise", Nr.MADVISE, freed.start(), freed.length(), MADV_DONTNEED)));
        return new Adoption(
                kept.areas().stream().map(MemoryArea::asMapping).toList(),
                steps,
                range.start(),
                nextPlace,
                ownMappings);
    }

    /** Ends the staging, and frees its memory. The process must still execute calls. */
    public synchronized void discard() {
        close();
        unmapAll();
    }

    private void unmapAll() {
        places = new Places(List.of(), List.of());
        staged = PageRuns.NONE;
        calls.call(Nr.MUNMAP, range.start(), nextPlace - range.start());
    }

    /** Ends the staging. The memory stays in the process. */
    @Override
    public synchronized void close() {
        isOpen = false;
        memory.close();
    }
}
