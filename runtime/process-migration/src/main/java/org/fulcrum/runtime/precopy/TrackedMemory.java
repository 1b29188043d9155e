package org.fulcrum.runtime.precopy;

import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.memory.HugePages;
import org.fulcrum.runtime.linux.memory.StagedMemory;
import org.fulcrum.runtime.linux.pages.DirectReads;
import org.fulcrum.runtime.linux.pages.PageScan;
import org.fulcrum.runtime.linux.pages.PageSelection;
import org.fulcrum.runtime.linux.pages.ProtectionTracker;
import org.fulcrum.runtime.linux.pages.SoftDirtyTracker;
import org.fulcrum.runtime.linux.pages.SwappedPages;
import org.fulcrum.runtime.linux.pages.WriteTracker;
import org.fulcrum.runtime.linux.proc.PinnedPages;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.ProcessMemoryFile;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.platform.AreaPages;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.runtime.platform.MemoryArea;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.VmaFlag;

/**
 * Knows which pages of one running process the target has. A page is <em>current</em> if it was read after the start of
 * a period of the tracker, and no later scan has found it written. Every other page travels again. So a page that is
 * freed, moved or newly mapped needs no special treatment. Used by one thread at a time.
 */
final class TrackedMemory implements PageSelection.Selector, AutoCloseable {
    /** Smaller mappings travel in the pause. */
    private static final long MIN_MAPPING_BYTES = 64 << 10;

    private final int id;
    private final WriteTracker tracker;
    private final ProcessMemoryFile memory;

    /** Each execve(2) writes a new auxiliary vector. */
    private final Optional<String> auxiliaryVector;

    private RunningProcess process;
    private List<MemoryArea> stagedAreas = List.of();
    private AreaPages existing = AreaPages.NONE;
    private PageRuns current = PageRuns.NONE;
    private volatile Optional<SwappedPages> swapped = Optional.empty();
    private boolean isGivenUp;
    private boolean hasOlderReads;

    private TrackedMemory(int id, RunningProcess process, WriteTracker tracker, ProcessMemoryFile memory) {
        this.id = id;
        this.process = process;
        this.tracker = tracker;
        this.memory = memory;
        auxiliaryVector = ProcFs.text(process.localPid(), "auxv");
    }

    /** Starts to track a process. Returns empty if this is impossible, for example without a free descriptor. */
    static Optional<TrackedMemory> start(int id, RunningProcess process) throws IOException {
        List<TrackedMemory> started = new ArrayList<>();
        try {
            process.whileStopped(calls -> create(id, process, calls).ifPresent(started::add));
            return started.stream().findFirst();
        } catch (IOException | RuntimeException | Error e) {
            started.forEach(TrackedMemory::close);
            throw e;
        }
    }

    private static Optional<TrackedMemory> create(int id, RunningProcess process, StagedMemory.Calls calls) {
        int pid = process.localPid();
        ProcessMemoryFile memory = process.openMemory();
        try {
            WriteTracker tracker = KernelFeatures.has(KernelFeature.WRITE_PROTECTION)
                    ? new ProtectionTracker(pid, takeUserfault(pid, calls), TrackedMemory::isWorthTracking)
                    : new SoftDirtyTracker(pid);
            return Optional.of(new TrackedMemory(id, process, tracker, memory));
        } catch (KernelException refused) {
            memory.close();
            return Optional.empty();
        }
    }

    private static int takeUserfault(int pid, StagedMemory.Calls calls) {
        int pidfd = Descriptors.pidfd(pid);
        try {
            long own = Kernel.check(calls.call(Nr.USERFAULTFD, ProtectionTracker.CREATION_FLAGS), "userfaultfd");
            int copy = Descriptors.copyFromProcess(pidfd, (int) own);
            calls.call(Nr.CLOSE, own);
            return (int) Kernel.check(copy, "copying a userfaultfd");
        } finally {
            Descriptors.close(pidfd);
        }
    }

    static boolean isWorthTracking(Vma v) {
        return MemoryArea.canContain(v) && v.length() >= MIN_MAPPING_BYTES;
    }

    /** Returns the number by which the target knows the process. */
    int id() {
        return id;
    }

    RunningProcess process() {
        return process;
    }

    /**
     * Copies pages to an address of the runtime, and returns their size. Stops at a page that the process has unmapped.
     * Does not follow the process into another program. Thread-safe.
     */
    long read(long address, long to, long length) {
        LongSupplier copy = () -> Math.max(0, memory.copy(false, address, to, length)) & -PAGE_BYTES;
        return swapped.map(pages -> pages.keepOutDuring(address, length, copy)).orElseGet(copy::getAsLong);
    }

    /** Finds the pages for the next round of a move, and begins a new period. */
    void scan() throws IOException {
        scanForStore();
        current = current.intersect(MemoryArea.inheritedPages(existing.areas(), stagedAreas));
    }

    /** Like {@link #scan}, for a target that keeps its pages however the areas change. */
    void scanForStore() throws IOException {
        scan(mappings(), work -> process.whileStopped(_ -> work.run()));
    }

    /** Like {@link #scanForStore}, for a frozen process with these mappings. */
    void scanFrozen(List<Vma> mappings) throws IOException {
        scan(mappings, work -> {
            work.run();
            return true;
        });
    }

    private void scan(List<Vma> all, WriteTracker.Stop stop) throws IOException {
        int pid = process.localPid();
        swapped = SwappedPages.of(pid);
        List<Vma> mappings = isGivenUp ? List.of() : all;
        try {
            WriteTracker.Scan scan = tracker.restart(
                    mappings.stream().filter(TrackedMemory::isWorthTracking).toList(),
                    work -> !mappings.isEmpty() && stop.during(work));
            existing = AreaPages.of(MemoryArea.of(mappings, ProcFs.allowsHugePages(pid), stagedAreas), scan.existing());
            current = current.intersect(scan.unwritten());
        } catch (KernelException e) {
            if (isSameProgram()) {
                throw e;
            }
        }
        if (!isSameProgram() || PinnedPages.cause(pid).isPresent()) {
            giveUp();
        }
    }

    /** Continues with another handle of a process. Returns false if that process is not the tracked one any more. */
    boolean continueWith(RunningProcess next) {
        if (isGivenUp || next.localPid() != process.localPid() || !isSameProgram()) {
            return false;
        }
        process = next;
        return true;
    }

    /** Returns the pages that the target has, and that had not changed at the last scan. */
    PageRuns current() {
        return current;
    }

    /** Makes pages travel again. */
    void forget(PageRuns pages) {
        current = current.minus(pages);
    }

    private List<Vma> mappings() {
        try {
            return ProcFs.mappingsWithFlags(process.localPid());
        } catch (IOException ended) {
            return List.of();
        }
    }

    private boolean isSameProgram() {
        return auxiliaryVector.equals(ProcFs.text(process.localPid(), "auxv"));
    }

    /**
     * Must precede the reading of a round. Returns false if one of the job's {@code members} may still write to pages
     * that it has pinned before the last scan.
     */
    static boolean awaitOlderWrites(Collection<TrackedMemory> memories, Set<Integer> members) throws IOException {
        for (TrackedMemory memory : memories) {
            memory.awaitDirectReads();
        }
        List<Integer> pids =
                memories.stream().map(memory -> memory.process.localPid()).toList();
        return PinnedPages.awaitWriters(
                members.stream().filter(pid -> !pids.equals(List.of(pid))).toList());
    }

    /**
     * Waits for the calls that may still fill pages which they have pinned before the last scan. No later scan would
     * find these writes. A thread stops only when its call has ended or was interrupted.
     */
    private void awaitDirectReads() throws IOException {
        hasOlderReads = unsent().count() > 0
                && !tracker.beganInStop()
                && DirectReads.arePossible(process.localPid())
                && !process.whileStopped(_ -> {});
    }

    /** Makes all pages of the process travel in the pause. */
    void giveUp() {
        isGivenUp = true;
        existing = AreaPages.NONE;
        current = PageRuns.NONE;
    }

    /** Returns the pages that the last scan has found. From now on, the target counts as having their areas. */
    AreaPages announce() {
        stagedAreas = existing.areas();
        return existing;
    }

    /** Returns the pages of the last scan that the target lacks. */
    PageRuns unsent() {
        return existing.pages().minus(current);
    }

    /** Notes pages that were read after the last scan, and have arrived. They do not count if a read may fill them. */
    void markSent(PageRuns pages) {
        current = hasOlderReads ? current : current.plus(pages);
    }

    /** Notes pages that the target gets while the process is frozen. */
    void markSentInStop(PageRuns pages) {
        current = current.plus(pages);
    }

    /** Returns work that must follow {@link #close}. It joins the huge pages again that a write has split. */
    Runnable hugePageRepair() {
        AreaPages pages = isSameProgram() && tracker instanceof ProtectionTracker ? existing : AreaPages.NONE;
        ProcessId owner = ProcessId.of(process.localPid());
        return () -> HugePages.collapse(owner, pages);
    }

    @Override
    public PageSelection select(int pid, ProcessImage image, Map<Vma, Long> whole) {
        if (pid != process.localPid() || current.count() == 0 || !isSameProgram()) {
            return ALL.select(pid, image, whole);
        }
        List<MemoryArea> areas = MemoryArea.of(
                        image.mappings(), image.settings().hugePages(), stagedAreas)
                .stream()
                .filter(area -> area.predecessorIn(stagedAreas).isPresent())
                .toList();
        List<Vma> inAreas = new ArrayList<>();
        List<Vma> others = new ArrayList<>();
        image.mappings()
                .forEach(v ->
                        (MemoryArea.indexAt(areas, v.start()) >= 0 && !v.has(VmaFlag.GUARD) ? inAreas : others).add(v));
        WriteTracker.Scan scan = tracker.read(inAreas);
        AreaPages kept = AreaPages.of(
                areas, current.intersect(scan.unwritten()).intersect(MemoryArea.inheritedPages(areas, stagedAreas)));
        return new PageSelection(
                scan.existing().minus(kept.pages()).plus(PageScan.changedPages(pid, others, whole)), kept);
    }

    @Override
    public void close() {
        tracker.close();
        memory.close();
    }
}
