package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.MapFlags.MADV_POPULATE_WRITE;
import static org.fulcrum.runtime.abi.MapFlags.MLOCK_ONFAULT;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;
import static org.fulcrum.runtime.abi.Prctl.PR_SET_MM;
import static org.fulcrum.runtime.abi.Prctl.PR_SET_MM_MAP;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.linux.trace.HomeVdso;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.runtime.platform.MappingDiff;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProtectionOverrides;
import org.fulcrum.runtime.platform.SharedObject;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.VmaFlag;

/**
 * Creates the memory mappings of an image in a stopped process. Mappings of files show the files' contents; all others
 * are empty. Mappings that will receive pages stay writable until {@link #finish}. Confined to the tracer thread.
 */
public final class MemoryLayout {
    private static final int MM_MAP_BYTES = 104;

    private final TracedProcess process;
    private final ProcessImage image;
    private final PageRuns runs;
    private final List<Vma> missingFiles;
    private final HomeVdso vdso;
    private final FileCopies copies;
    private List<ProtectionOverrides.ProtectedRange> protectedRanges = List.of();
    private List<Vma> earlierMappings = List.of();
    private SealedPages sealed;

    public MemoryLayout(
            TracedProcess process, ProcessImage image, PageRuns runs, List<Vma> missingFiles, HomeVdso vdso) {
        this.process = process;
        this.image = image;
        this.runs = runs;
        this.missingFiles = missingFiles;
        this.vdso = vdso;
        copies = new FileCopies(process);
        sealed = new SealedPages(process, List.of());
    }

    /**
     * Removes the mappings that are not in the image, and creates the missing mappings of the image.
     *
     * @param early the files of a new body, whose other mappings must all be removed; empty for a process at home,
     *     which has its files
     * @param views makes the mappings of files at home
     * @param adoption gives the process the pages that have arrived before the pause
     */
    public void createMappings(Optional<EarlyMappings> early, FileViews views, Adoption adoption) {
        boolean isNewVessel = early.isPresent();
        // Without its seals, the program could change mappings that its deputy can never change.
        if (isNewVessel && !sealedMappings().isEmpty() && !KernelFeatures.has(KernelFeature.MSEAL)) {
            throw new IllegalStateException(
                    "the program has sealed memory, and the kernel of this node lacks mseal (Linux 6.10)");
        }
        List<Vma> current = adoption.ownMappings(process, !isNewVessel);
        List<Vma> existing = current.stream()
                .filter(v -> !v.kernelOwned() && !views.contains(v))
                .toList();
        Set<Vma> copied = new LinkedHashSet<>(FileCopies.select(missingFiles));
        Set<Vma> missing = Set.copyOf(missingFiles);
        List<Vma> wanted = image.mappings().stream()
                .filter(v -> !v.kernelOwned() && !copied.contains(v))
                .map(v -> missing.contains(v) ? v.asMemory() : v)
                .toList();
        if (isNewVessel) {
            List<Vma> kept = early.get().matching(wanted);
            MappingBatch.unmap(process, MappingDiff.plan(existing, kept));
            existing = kept;
        }
        // The mappings of a new process had to be removed first, because mremap silently overwrites mappings at its
        // target address.
        vdso.install(current.stream().filter(Vma::kernelOwned).toList());
        existing = existing.stream().filter(v -> !vdso.replaces(v)).toList(); // a deputy may have a copy there
        if (!new ProtectionKeys(process).allocate(image) && isNewVessel) { // a program must always be able to come home
            throw new IllegalStateException("the program uses protection keys, and this node has none");
        }
        existing = adoption.applyTo(existing);
        earlierMappings = existing;
        sealed = new SealedPages(process, existing);
        List<SharedObject> objects = SharedObject.of(wanted);
        Set<Vma> shown = SharedObject.allMappings(objects);
        List<MappingDiff.Step> plan = MappingDiff.plan(
                existing, wanted.stream().filter(v -> !shown.contains(v)).toList());
        views.prepare(plan.stream()
                .filter(s -> s.action() == MappingDiff.Action.MAP)
                .map(MappingDiff.Step::range)
                .filter(v -> v.fileBacked() && !v.mailbox())
                .toList());
        process.batch(process.leader(), adoption.steps());
        MappingBatch.unmap(process, plan);
        MappingBatch.map(process, plan, early.map(EarlyMappings::files), views);
        objects.forEach(new SharedObjects(process, image.openMemory(), !isNewVessel)::map);
        copied.forEach(copies::create); // after the objects, which need certain descriptor numbers
        makeWritable(wanted);
        HugePages.keepSparseBlocksSmall(process, runs, wanted);
    }

    private List<Vma> sealedMappings() {
        return image.mappings().stream()
                .filter(v -> v.has(VmaFlag.SEALED) && !v.kernelOwned())
                .toList();
    }

    /**
     * Makes the mappings writable that will receive pages. Among shared mappings of files, only mailboxes receive
     * pages.
     */
    private void makeWritable(List<Vma> wanted) {
        List<Vma> receiving = wanted.stream()
                .filter(v -> !v.shared() || v.sharedMemory() || v.mailbox())
                .toList();
        protectedRanges = ProtectionOverrides.of(Vma.READ | Vma.WRITE, sealed.withoutSealed(runs), receiving);
        List<Step> steps = new ArrayList<>();
        receiving.stream().filter(Vma::isReservation).forEach(v -> steps.addAll(firstPageSteps(v)));
        protectedRanges.forEach(o -> steps.add(protect(o, o.protection() | Vma.READ | Vma.WRITE)));
        process.batch(process.leader(), steps);
    }

    /**
     * Creates the first page that a reservation will receive. A mapping gets its anon_vma with its first page, and the
     * kernel merges only pieces that share one.
     */
    private List<Step> firstPageSteps(Vma reservation) {
        return protectedRanges.stream()
                .filter(o -> reservation.overlaps(o.start(), o.end()))
                .findFirst()
                .map(o -> List.of(
                        Step.of("mprotect", Nr.MPROTECT, o.start(), PAGE_BYTES, Vma.READ | Vma.WRITE),
                        Step.tolerant("madvise", Nr.MADVISE, o.start(), PAGE_BYTES, MADV_POPULATE_WRITE),
                        Step.of("mprotect", Nr.MPROTECT, o.start(), PAGE_BYTES, o.protection())))
                .orElse(List.of());
    }

    /** Returns the pages that the image lists. Any thread may call this method. */
    PageRuns announcedPages() {
        return runs;
    }

    /** Returns the address ranges that will receive the pages of a round. */
    PageRuns destination(PageRuns round) {
        return sealed.destination(round);
    }

    private static Step protect(ProtectionOverrides.ProtectedRange o, int protection) {
        return Step.of("mprotect", Nr.MPROTECT, o.start(), o.length(), protection);
    }

    /**
     * Sets the final protection of every mapping. Also sets the addresses of heap, stack and arguments in the kernel
     * (PR_SET_MM_MAP).
     */
    public void finish() {
        finish(-1);
    }

    /** Like {@link #finish()}, and makes a descriptor of the process its /proc/PID/exe. With -1, that link stays. */
    public void finish(int executable) {
        List<Step> steps = new ArrayList<>(copies.finishSteps());
        protectedRanges.forEach(o -> steps.add(protect(o, o.protection())));
        steps.addAll(ProtectionKeys.finishSteps(image, earlierMappings));
        for (Vma v : image.mappings()) {
            if (v.has(VmaFlag.LOCKED) && !v.kernelOwned()) {
                // Locks present pages now and all others when they are first used. Locking the whole mapping at once
                // would load pages that the program has never used. If this user may lock no more memory on this node,
                // the program runs without the lock.
                steps.add(Step.tolerant("mlock2", Nr.MLOCK2, v.start(), v.length(), MLOCK_ONFAULT));
            }
        }
        Injection.Payload payload = process.injection().new Payload();
        long auxv = payload.add(image.auxiliaryVector());
        java.nio.ByteBuffer map = java.nio.ByteBuffer.allocate(MM_MAP_BYTES).order(java.nio.ByteOrder.LITTLE_ENDIAN);
        image.memoryMap().forEach(map::putLong);
        map.putLong(auxv).putInt(image.auxiliaryVector().length).putInt(executable);
        long at = payload.add(map.array());
        payload.write();
        steps.add(Step.of("PR_SET_MM_MAP", Nr.PRCTL, PR_SET_MM, PR_SET_MM_MAP, at, MM_MAP_BYTES, 0));
        // Tolerant, because a program must always be able to come home, also with seals that it has set on a host.
        sealedMappings().forEach(v -> steps.add(Step.tolerant("mseal", Nr.MSEAL, v.start(), v.length(), 0)));
        steps.addAll(MemoryViews.unmapSteps(image.openMemory()));
        process.batch(process.leader(), steps);
        sealed.close();
    }
}
