package org.fulcrum.runtime.move.rules;

import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.SeccompFilter;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.PinnedFile;
import org.fulcrum.runtime.linux.memory.MemoryDescriptors;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.platform.OpenMemory;
import org.fulcrum.runtime.platform.SharedObject;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.VmaFlag;

/**
 * Checks whether shared memory can move with its process. This is possible only if no other process can access the
 * memory.
 */
final class SharedMemory {
    private SharedMemory() {}

    /**
     * Returns why shared memory of a process cannot move, or empty if all of the memory can move.
     *
     * @param frozen whether the process is frozen, so that {@code mappings} cannot change meanwhile
     */
    static Optional<Reason> findBlocker(int pid, List<Vma> mappings, boolean frozen) {
        Set<Long> examined = new HashSet<>();
        List<Vma> objects = mappings.stream()
                .filter(v -> v.sharedMemory() && !v.javaCounters() && examined.add(v.inode()))
                .toList();
        if (objects.isEmpty()) {
            return Optional.empty();
        }
        return nameBlocker(pid, objects)
                .or(() -> mappingBlocker(pid, objects))
                .or(() -> objects.stream()
                        .filter(Vma::memfd)
                        .flatMap(v -> descriptorBlocker(pid, v, frozen ? mappings : List.of()).stream())
                        .findFirst())
                .or(() -> sealBlocker(mappings));
    }

    /** Returns the blocker for semaphores that other processes can use. */
    static Reason semaphoreBlocker() {
        return blocker("the process shares semaphores with others, as Python's process pools do; use a thread pool, or"
                + " start the workers as separate programs");
    }

    /** Returns a blocker if a semaphore still has a name, under which another process can open it. */
    private static Optional<Reason> nameBlocker(int pid, List<Vma> objects) {
        Set<Long> inodes =
                objects.stream().filter(Vma::semaphore).map(Vma::inode).collect(Collectors.toSet());
        if (inodes.isEmpty()) {
            return Optional.empty();
        }
        try (PinnedFile directory = PinnedFile.find("/proc/" + pid + "/root/dev/shm")) {
            boolean isUnnamed = directory
                    .list(Integer.MAX_VALUE)
                    .filter(names -> names.stream()
                            .filter(name -> name.startsWith("sem."))
                            .flatMap(name -> FileStatus.of(RUNTIME, directory.path() + "/" + name).stream())
                            .noneMatch(status -> inodes.contains(status.inode())))
                    .isPresent();
            return isUnnamed ? Optional.empty() : Optional.of(semaphoreBlocker());
        }
    }

    /** Returns a blocker if another process has mapped one of the objects. Reads the mappings of each process once. */
    private static Optional<Reason> mappingBlocker(int pid, List<Vma> objects) {
        return findProcess(other -> other != pid && firstMapped(other, objects).isPresent())
                .flatMap(other -> firstMapped(other, objects)
                        .map(v -> v.semaphore()
                                ? semaphoreBlocker()
                                : blocker("memory" + atAddress(v) + " is shared with process " + other)));
    }

    /**
     * Returns a blocker if shared memory is sealed with mseal(2). When the process comes home, its shared memory must
     * be created and mapped again, which a seal forbids.
     */
    private static Optional<Reason> sealBlocker(List<Vma> mappings) {
        return SharedObject.allMappings(SharedObject.of(mappings)).stream()
                .filter(v -> v.has(VmaFlag.SEALED))
                .findFirst()
                .map(v -> blocker("shared memory" + atAddress(v) + " is sealed (mseal)"));
    }

    /**
     * Returns a blocker if another process has a descriptor for the memory, or if descriptors of this process forbid
     * the move. {@code mappings} is empty unless the process is frozen.
     */
    private static Optional<Reason> descriptorBlocker(int pid, Vma v, List<Vma> mappings) {
        return findProcess(holder -> holder != pid
                        && !MemoryDescriptors.of(holder, List.of(v)).isEmpty())
                .map(holder -> blocker("process " + holder + " can access the memory" + atAddress(v)
                        + " through its descriptor for " + v.path()))
                .or(() -> ownDescriptorProblem(pid, v, mappings));
    }

    /**
     * Checks the descriptors by which the process itself can access the memory. Returns a blocker if one of them
     * forbids the move.
     */
    private static Optional<Reason> ownDescriptorProblem(int pid, Vma v, List<Vma> mappings) {
        return MemoryDescriptors.of(pid, List.of(v)).stream()
                .flatMap(memory -> ownDescriptorProblem(pid, memory, mappings).stream())
                .findFirst()
                .map(problem -> blocker(
                        "memory" + atAddress(v) + " cannot move with the descriptor for " + v.path() + ": " + problem));
    }

    private static Optional<String> ownDescriptorProblem(int pid, OpenMemory memory, List<Vma> mappings) {
        if (memory.descriptors().getLast() >= SeccompFilter.FIRST_HOST_DESCRIPTOR) {
            return Optional.of("the descriptor number " + memory.descriptors().getLast() + " is reserved");
        }
        if (MemoryDescriptors.isSealed(pid, memory)) {
            return Optional.of("the memory is sealed");
        }
        return mappings.isEmpty()
                        || MemoryDescriptors.unmapped(pid, memory, mappings).isEmpty()
                ? Optional.empty()
                : Optional.of("the memory has contents that are not mapped");
    }

    /** A job migration restores each kind of shared memory. */
    static Reason blocker(String text) {
        return Finding.SHARED_MAPPING.blocker(text + "; `fulcrum migrate --job` can move the whole job");
    }

    private static String atAddress(Vma v) {
        return " at 0x" + Long.toHexString(v.start());
    }

    private static Optional<Integer> findProcess(IntPredicate condition) {
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(Path.of("/proc"), "[1-9]*")) {
            for (Path p : processes) {
                int pid = Integer.parseInt(String.valueOf(p.getFileName()));
                if (condition.test(pid)) {
                    return Optional.of(pid);
                }
            }
        } catch (IOException e) {
            return Optional.empty();
        }
        return Optional.empty();
    }

    private static boolean isSameMemory(Vma a, Vma b) {
        return a.inode() == b.inode() && a.device().equals(b.device());
    }

    private static Optional<Vma> firstMapped(int pid, List<Vma> objects) {
        try {
            return ProcFs.mappings(pid).stream()
                    .filter(Vma::shared)
                    .flatMap(v -> objects.stream().filter(object -> isSameMemory(v, object)))
                    .findFirst();
        } catch (IOException gone) {
            return Optional.empty();
        }
    }
}
