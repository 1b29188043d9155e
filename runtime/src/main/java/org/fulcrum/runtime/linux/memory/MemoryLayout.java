package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.MapFlags.MAP_ANONYMOUS;
import static org.fulcrum.runtime.abi.MapFlags.MAP_FIXED;
import static org.fulcrum.runtime.abi.MapFlags.MAP_GROWSDOWN;
import static org.fulcrum.runtime.abi.MapFlags.MAP_NORESERVE;
import static org.fulcrum.runtime.abi.MapFlags.MAP_PRIVATE;
import static org.fulcrum.runtime.abi.MapFlags.MAP_SHARED;
import static org.fulcrum.runtime.abi.MapFlags.MLOCK_ONFAULT;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR_CLOEXEC_NOFOLLOW;
import static org.fulcrum.runtime.abi.Prctl.PR_SET_MM;
import static org.fulcrum.runtime.abi.Prctl.PR_SET_MM_MAP;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.files.BodyFiles;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.linux.trace.HomeVdso;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.linux.trace.TraceeDescriptors;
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
    private static final int STEPS_PER_BATCH = 2000;

    /** Max number of descriptors that wait in a socket. With about 270, the sender would block. */
    private static final int FILES_PER_BATCH = 64;

    private final TracedProcess process;
    private final ProcessImage image;
    private final PageRuns runs;
    private final List<Vma> missingFiles;
    private final HomeVdso vdso;
    private final FileCopies copies;
    private List<ProtectionOverrides.ProtectedRange> protectedRanges = List.of();
    private List<Vma> earlierMappings = List.of();
    private SealedPages sealed;

    /** The files of a new body, and the sockets over which the body receives them. */
    private record FileSupply(BodyFiles files, TraceeDescriptors.Pair channel) {}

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
     * @param bodyFiles files for a new, empty process, whose own mappings must all be removed; empty for a process at
     *     home, which has its files
     * @param views makes the mappings of files at home
     * @param adoption gives the process the pages that have arrived before the pause
     */
    public void createMappings(Optional<BodyFiles> bodyFiles, FileViews views, Adoption adoption) {
        boolean isNewVessel = bodyFiles.isPresent();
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
            unmap(MappingDiff.plan(existing, List.of()));
            existing = List.of();
        }
        // The mappings of a new process had to be removed first, because mremap silently overwrites mappings at its
        // target address.
        vdso.install(current.stream().filter(Vma::kernelOwned).toList());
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
        unmap(plan);
        Optional<FileSupply> supply = bodyFiles.map(
                files -> new FileSupply(files, process.descriptors().channel()));
        try {
            map(plan, new Batch(supply, views));
        } finally {
            supply.ifPresent(s -> Descriptors.close(s.channel().runtimeFd()));
        }
        supply.ifPresent(s -> process.descriptors().close(s.channel().processFd()));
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
        process.batch(
                process.leader(),
                protectedRanges.stream()
                        .map(o -> protect(o, o.protection() | Vma.READ | Vma.WRITE))
                        .toList());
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

    private void unmap(List<MappingDiff.Step> plan) {
        List<Step> steps = new ArrayList<>();
        for (MappingDiff.Step s : plan) {
            if (s.action() == MappingDiff.Action.UNMAP) {
                steps.add(Step.of(
                        "munmap", Nr.MUNMAP, s.range().start(), s.range().length()));
            }
        }
        process.batch(process.leader(), steps);
    }

    private void map(List<MappingDiff.Step> plan, Batch batch) {
        for (MappingDiff.Step s : plan) {
            switch (s.action()) {
                case UNMAP -> {}
                case KEEP -> batch.keep(s);
                case MAP -> batch.map(s.range());
            }
        }
        batch.flush();
    }

    /** Collects steps, and executes them when there is no space for more steps or files. */
    private final class Batch {
        private final List<Step> steps = new ArrayList<>();
        private final Optional<FileSupply> supply;
        private final Map<Integer, Vma> checks = new HashMap<>();
        private final FileViews views;
        private int sentFiles;

        Batch(Optional<FileSupply> supply, FileViews views) {
            this.views = views;
            this.supply = supply;
        }

        void keep(MappingDiff.Step s) {
            int protection = s.range().protection();
            if (s.currentProtection() != protection) {
                steps.add(Step.of(
                        "mprotect", Nr.MPROTECT, s.range().start(), s.range().length(), protection));
            }
            steps.addAll(MappingAdvice.steps(s.range(), s.currentFlags()));
            flushIfFull();
        }

        void map(Vma v) {
            int protection = v.protection();
            if (supply.isPresent() && (v.mailbox() || v.fileBacked())) {
                mapReceivedFile(v, supply.get());
            } else if (v.mailbox()) {
                flush();
                mapOpenedFile(v, O_RDWR_CLOEXEC_NOFOLLOW, MAP_SHARED | MAP_NORESERVE);
            } else if (v.fileBacked()) {
                flush();
                if (!views.map(v)) {
                    mapOpenedFile(v, O_RDONLY_CLOEXEC, v.shared() ? MAP_SHARED : MAP_PRIVATE);
                }
            } else {
                int flags = (v.shared() ? MAP_SHARED : MAP_PRIVATE) | MAP_ANONYMOUS | MAP_FIXED | MAP_NORESERVE;
                if (v.stack()) {
                    flags |= MAP_GROWSDOWN;
                }
                checks.put(steps.size(), v);
                steps.add(Step.of("mapping memory", Nr.MMAP, v.start(), v.length(), protection, flags, -1, 0));
            }
            steps.addAll(MappingAdvice.steps(v, 0)); // before the pages arrive, so that they get the requested size
            flushIfFull();
        }

        /** Maps a file in a new vessel. Its only descriptor is the channel with number 1, so the file gets number 0. */
        private void mapReceivedFile(Vma v, FileSupply from) {
            from.files().send(v.filePath(), from.channel().runtimeFd());
            sentFiles++;
            steps.add(
                    Step.of("receiving " + v.path(), Nr.RECVMSG, from.channel().processFd(), messageAddress(), 0));
            int flags = (v.shared() ? MAP_SHARED : MAP_PRIVATE) | MAP_FIXED | (v.mailbox() ? MAP_NORESERVE : 0);
            checks.put(steps.size(), v);
            steps.add(Step.of(
                    "mapping " + v.path(), Nr.MMAP, v.start(), v.length(), v.protection(), flags, 0, v.offset()));
            steps.add(Step.of("close", Nr.CLOSE, 0));
        }

        /**
         * Maps a file in a process that has open descriptors. The file's descriptor is known only after opening it, so
         * this takes one step after the other.
         */
        private void mapOpenedFile(Vma v, int openFlags, int mapFlags) {
            Injection.Payload name = process.injection().new Payload();
            long at = name.add((v.filePath() + "\0").getBytes(java.nio.charset.StandardCharsets.ISO_8859_1));
            name.write();
            int leader = process.leader();
            long fd = process.callOrThrow(leader, "opening " + v.path(), Nr.OPENAT, -100, at, openFlags, 0);
            long mapped = process.callOrThrow(
                    leader,
                    "mapping " + v.path(),
                    Nr.MMAP,
                    v.start(),
                    v.length(),
                    v.protection(),
                    mapFlags | MAP_FIXED,
                    fd,
                    v.offset());
            if (mapped != v.start()) {
                throw new IllegalStateException(
                        "mapping " + v + ": the kernel used address 0x" + Long.toHexString(mapped));
            }
            process.callOrThrow(leader, "close", Nr.CLOSE, fd);
        }

        private long messageAddress() {
            return process.injection().scratch() + ParasiteLayout.PAYLOAD_AREA;
        }

        private void flushIfFull() {
            if (steps.size() >= STEPS_PER_BATCH || sentFiles >= FILES_PER_BATCH) {
                flush();
            }
        }

        void flush() {
            if (sentFiles > 0) {
                process.memory().write(process.pid(), messageAddress(), Descriptors.message(messageAddress(), -1));
            }
            long[] results = process.batch(process.leader(), steps);
            checks.forEach((i, v) -> {
                if (results[i] != v.start()) {
                    throw new IllegalStateException(
                            "mapping " + v + ": the kernel used address 0x" + Long.toHexString(results[i]));
                }
            });
            steps.clear();
            checks.clear();
            sentFiles = 0;
        }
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
