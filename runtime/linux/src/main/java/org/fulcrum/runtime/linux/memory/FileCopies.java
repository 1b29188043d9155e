package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.MapFlags.MAP_PRIVATE_FIXED_NORESERVE;
import static org.fulcrum.runtime.abi.MapFlags.MAP_SHARED_FIXED_NORESERVE;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.trace.Injection;
import org.fulcrum.runtime.linux.trace.Injection.Step;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.VmaFlag;

/**
 * Gives a new body copies of the data files that its host lacks. A copy is a file in memory with the name of its
 * original. So its mapping keeps the contents after MADV_DONTNEED, and the deputy keeps the original at a homecoming.
 * The mappings of other missing files become anonymous memory. Confined to the tracer thread.
 */
public final class FileCopies {
    /** Max number of copies. Each needs a descriptor of the body while the pages arrive. */
    private static final int MAX_COPIES = 256;

    /** Max length of the name for memfd_create(2), in bytes. */
    private static final int MAX_NAME_BYTES = 249;

    private final TracedProcess process;
    private final Map<Vma, Long> descriptors = new LinkedHashMap<>();

    FileCopies(TracedProcess process) {
        this.process = process;
    }

    /**
     * Returns the mappings that get a copy. A mapping with written pages gets none, because the original would replace
     * these pages at home. Programs and libraries get none, because a host may forbid executable files in memory.
     *
     * @param missing mappings of files that this node lacks
     */
    static List<Vma> select(List<Vma> missing) {
        Set<String> code = missing.stream()
                .filter(v -> (v.protection() & Vma.EXEC) != 0)
                .map(Vma::path)
                .collect(Collectors.toSet());
        return missing.stream()
                .filter(v -> v.isReadOnlySharedFile() || v.has(VmaFlag.UNCHANGED))
                .filter(v -> !code.contains(v.path()) && !v.has(VmaFlag.GUARD))
                .filter(v -> name(v.filePath()).length() <= MAX_NAME_BYTES)
                .limit(MAX_COPIES)
                .toList();
    }

    private static String name(String path) {
        return ProcFs.COPY_NAME + path;
    }

    /** Writes the name for the copy of a file into a process. Returns the address to pass to memfd_create(2). */
    public static long writeName(TracedProcess process, String path) {
        Injection.Payload payload = process.injection().new Payload();
        long address = payload.add((name(path) + "\0").getBytes(StandardCharsets.ISO_8859_1));
        payload.write();
        return address;
    }

    /** Creates an empty copy, and maps it so that the pages that arrive are written into the copy. */
    void create(Vma v) {
        long name = writeName(process, v.filePath());
        String action = "copying " + v.path();
        long fd = process.callOrThrow(process.leader(), action, Nr.MEMFD_CREATE, name, 0);
        descriptors.put(v, fd);
        process.batch(
                process.leader(),
                List.of(
                        Step.of(action, Nr.FTRUNCATE, fd, v.offset() + v.length()),
                        mapStep(v, Vma.READ | Vma.WRITE, MAP_SHARED_FIXED_NORESERVE, fd)));
    }

    /** Returns the steps that map the filled copies as the program had mapped their originals. */
    List<Step> finishSteps() {
        List<Step> steps = new ArrayList<>();
        descriptors.forEach((v, fd) -> {
            int flags = v.shared() ? MAP_SHARED_FIXED_NORESERVE : MAP_PRIVATE_FIXED_NORESERVE;
            steps.add(mapStep(v, v.protection(), flags, fd));
            steps.add(Step.of("close", Nr.CLOSE, fd));
            steps.addAll(MappingAdvice.steps(v, 0));
        });
        return steps;
    }

    private static Step mapStep(Vma v, int protection, int flags, long fd) {
        return Step.of("mapping " + v.path(), Nr.MMAP, v.start(), v.length(), protection, flags, fd, v.offset());
    }
}
