package org.fulcrum.runtime.linux.trace;

import static org.fulcrum.runtime.abi.MapFlags.MAP_FIXED_ANONYMOUS;
import static org.fulcrum.runtime.abi.MapFlags.MREMAP_MAYMOVE_FIXED;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.VdsoImage;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.runtime.platform.Vma;

/**
 * Lets a program keep using the vdso of its home node on a host whose kernel has a different vdso. The host's vdso is
 * moved to another address. A copy of the home node's vdso takes the place that the program expects, and its functions
 * jump to the host's functions. Captured mappings of the body look as they do at home. Confined to the tracer thread.
 */
public final class HomeVdso {
    private static final String NAME = "[vdso]";

    private static final class LocalImage {
        static final VdsoImage IMAGE = read();

        private static VdsoImage read() {
            int pid = (int) ProcessHandle.current().pid();
            try {
                Vma v = findVdso(ProcFs.mappings(pid));
                return new VdsoImage(new RemoteMemory().read(pid, v.start(), (int) v.length()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private final TracedProcess process;
    private final VdsoImage image;
    private final List<Vma> programMappings;
    private final List<Vma> homePlaces;

    /**
     * Prepares the vdso of one process.
     *
     * @param image the vdso of the program's home node
     * @param mappings the program's mappings at home
     */
    public HomeVdso(TracedProcess process, VdsoImage image, List<Vma> mappings) {
        this.process = process;
        this.image = image;
        programMappings = mappings;
        homePlaces = mappings.stream().filter(Vma::kernelOwned).toList();
    }

    /** Returns the vdso of this node's kernel. */
    public static VdsoImage localImage() {
        return LocalImage.IMAGE;
    }

    /** Returns whether the program can use this kernel's own vdso instead of a copy. */
    boolean isNative() {
        return homePlaces.isEmpty() || KernelFeatures.has(KernelFeature.VDSO) && image.hasSameFunctions(localImage());
    }

    /**
     * Makes the vdso's functions available at the addresses that the program knows.
     *
     * @param current the process's current mappings that belong to the kernel; other mappings at the vdso's new place
     *     are overwritten
     */
    public void install(List<Vma> current) {
        boolean isHome = current.isEmpty()
                || homePlaces.isEmpty()
                || current.getFirst().start() == homePlaces.getFirst().start();
        if (isHome && isNative()) {
            return;
        }
        // The vdso is first moved to a free address, because its old and its new place may overlap.
        long temporary = process.findFreeAddress(
                programMappings, current.getLast().end() - current.getFirst().start());
        List<Step> steps = new ArrayList<>();
        current.forEach(v -> steps.add(moveStep(
                v, v.start(), temporary + v.start() - current.getFirst().start())));
        if (isNative()) {
            for (int i = 0; i < current.size(); i++) {
                Vma v = current.get(i);
                steps.add(moveStep(
                        v,
                        temporary + v.start() - current.getFirst().start(),
                        homePlaces.get(i).start()));
            }
        } else {
            homePlaces.forEach(v -> steps.add(reserveStep(v)));
        }
        process.batch(process.leader(), steps);
        if (!isNative()) {
            long code =
                    temporary + findVdso(current).start() - current.getFirst().start();
            Parasite.write(process.pid(), findVdso(homePlaces).start(), image.redirectTo(localImage(), code));
        }
    }

    private static Vma findVdso(List<Vma> mappings) {
        return mappings.stream().filter(v -> v.path().equals(NAME)).findFirst().orElseThrow();
    }

    private static Step moveStep(Vma v, long from, long to) {
        return Step.of("moving the vdso", Nr.MREMAP, from, v.length(), v.length(), MREMAP_MAYMOVE_FIXED, to);
    }

    /**
     * Returns a step that reserves the place of a mapping that the home node's kernel owns. No other mapping may be
     * created there.
     */
    private static Step reserveStep(Vma v) {
        int protection = v.path().equals(NAME) ? Vma.READ | Vma.EXEC : 0;
        return Step.of(
                "reserving the address range of the vdso",
                Nr.MMAP,
                v.start(),
                v.length(),
                protection,
                MAP_FIXED_ANONYMOUS,
                -1,
                0);
    }

    /** Returns the address at which the program calls a function. Empty if the program has no vdso. */
    public Optional<Long> function(String name) {
        return homePlaces.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(image.functions().get(name))
                        .map(offset -> findVdso(homePlaces).start() + offset);
    }

    /** Returns the body's mappings as they look at home. */
    public List<Vma> homeMappings(List<Vma> mappings) {
        if (isNative()) {
            return mappings;
        }
        List<Vma> atHome = new ArrayList<>(homePlaces);
        mappings.stream()
                .filter(v -> !v.kernelOwned() && homePlaces.stream().noneMatch(p -> p.overlaps(v.start(), v.end())))
                .forEach(atHome::add);
        atHome.sort(Comparator.comparingLong(Vma::start));
        return atHome;
    }

    /** Returns whether {@link #install} replaces a mapping, because the program expects the vdso at its address. */
    public boolean replaces(Vma mapping) {
        return homePlaces.stream().anyMatch(place -> place.overlaps(mapping.start(), mapping.end()));
    }

    /** Returns whether an address is in the copy of the home node's vdso. */
    boolean contains(long address) {
        return !isNative() && homePlaces.stream().anyMatch(p -> p.overlaps(address, address + 1));
    }
}
