package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.MapFlags.MAP_SHARED_FIXED_NORESERVE;
import static org.fulcrum.runtime.abi.OpenFlags.MFD_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.linux.trace.TraceeDescriptors;
import org.fulcrum.runtime.platform.OpenMemory;
import org.fulcrum.runtime.platform.SharedObject;
import org.fulcrum.runtime.platform.Vma;

/**
 * Creates the shared memory objects of a stopped process that are mapped several times or have descriptors. At home, an
 * object is reused if the process still has a descriptor for it. Otherwise it is created again, because no other
 * process can reach the old one. Confined to the tracer thread.
 */
final class SharedObjects {

    private final TracedProcess process;
    private final List<OpenMemory> openMemory;
    private final boolean isHome;

    /**
     * Creates an instance for a process.
     *
     * @param openMemory shared memory for which the process has descriptors
     * @param isHome whether the process is at home, where its descriptors and their memory still exist
     */
    SharedObjects(TracedProcess process, List<OpenMemory> openMemory, boolean isHome) {
        this.process = process;
        this.openMemory = openMemory;
        this.isHome = isHome;
    }

    /** Maps an object at all addresses where the program had it. */
    void map(SharedObject object) {
        Optional<OpenMemory> existing = openMemory.stream()
                .filter(memory -> memory.inode() == object.mappings().getFirst().inode())
                .findFirst();
        if (existing.isPresent() && isHome) {
            int descriptor = existing.get().descriptors().getFirst();
            process.batch(process.leader(), steps(object, descriptor));
        } else {
            create(
                    object,
                    existing.map(OpenMemory::bytes).orElse(0L),
                    existing.map(OpenMemory::descriptors).orElse(List.of()));
        }
    }

    /**
     * Creates a shared memory object and maps it. The runtime itself creates the file of the object, because the
     * process may have a limit on file sizes.
     *
     * @param minBytes min size in bytes; the object is larger if its mappings need more
     * @param numbers descriptor numbers that the process must have for the object
     */
    private void create(SharedObject object, long minBytes, List<Integer> numbers) {
        NativeMemory name = NativeMemory.ofString(object.name());
        int runtimeFd = (int) Kernel.check(
                Kernel.call(Nr.MEMFD_CREATE, name.address(), MFD_CLOEXEC), "creating shared memory " + object.name());
        try {
            Kernel.check(
                    Kernel.call(Nr.FTRUNCATE, runtimeFd, Math.max(minBytes, object.bytes())),
                    "setting the size of shared memory " + object.name());
            TraceeDescriptors descriptors = process.descriptors();
            int processFd = descriptors.give(runtimeFd);
            try {
                process.batch(process.leader(), steps(object, processFd));
                for (int number : numbers) {
                    if (number != processFd) {
                        process.callOrThrow(process.leader(), "dup3", Nr.DUP3, processFd, number, O_CLOEXEC);
                    }
                }
            } finally {
                if (!numbers.contains(processFd)) {
                    descriptors.close(processFd);
                }
            }
        } finally {
            Descriptors.close(runtimeFd);
        }
    }

    private static List<Step> steps(SharedObject object, int fd) {
        List<Step> steps = new ArrayList<>();
        for (Vma v : object.mappings()) {
            steps.add(Step.of(
                    "mapping shared memory",
                    Nr.MMAP,
                    v.start(),
                    v.length(),
                    v.protection(),
                    MAP_SHARED_FIXED_NORESERVE,
                    fd,
                    v.offset()));
            steps.addAll(MappingAdvice.steps(v, 0));
        }
        return steps;
    }
}
