package org.fulcrum.runtime.linux.memory;

import static org.fulcrum.runtime.abi.MapFlags.MREMAP_DONTUNMAP;
import static org.fulcrum.runtime.abi.MapFlags.MREMAP_MAYMOVE_FIXED;
import static org.fulcrum.runtime.abi.Page.PAGE_BYTES;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.proc.MappingFile;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.Vma;

/**
 * Maps files in a returning process without opening them. Closing a descriptor would release all locks of fcntl(2) that
 * the program holds on the file. Also, the path may lead to another file by now. So a <em>view</em> is made from a
 * mapping that the deputy has: mremap(2) duplicates a page of it, enlarges the duplicate, and later moves it to its
 * place. Confined to the tracer thread.
 */
public final class FileViews {

    private final TracedProcess process;
    private final List<Vma> image;
    private final Map<String, List<Vma>> sourcesByPath;

    /** The address of each view, by the mapping that it will become. */
    private final Map<Vma, Long> views = new HashMap<>();

    /**
     * Creates an instance without views.
     *
     * @param deputy the mappings that the process has now
     * @param image the mappings that the process must get
     */
    public FileViews(TracedProcess process, List<Vma> deputy, List<Vma> image) {
        this.process = process;
        this.image = image;
        sourcesByPath = deputy.stream().filter(Vma::fileBacked).collect(Collectors.groupingBy(Vma::filePath));
    }

    /** Makes views for mappings of files. Must be called while the deputy still has its own mappings. */
    void prepare(List<Vma> wanted) {
        Map<Vma, Vma> sources = new LinkedHashMap<>();
        wanted.forEach(v -> source(v).ifPresent(source -> sources.put(v, source)));
        if (sources.isEmpty()) {
            return;
        }
        long bytes = sources.entrySet().stream()
                .mapToLong(e -> PAGE_BYTES + span(e.getKey(), e.getValue()))
                .sum();
        long address = process.findFreeAddress(image, bytes);
        for (Map.Entry<Vma, Vma> e : sources.entrySet()) {
            make(e.getKey(), e.getValue(), address);
            address += PAGE_BYTES + span(e.getKey(), e.getValue());
        }
    }

    /**
     * Returns the page of the deputy from which a view can grow. If two files had the same path, the mapping that has
     * grown in place is the right one. After a move, it is the mapping that has left its place.
     */
    private Optional<Vma> source(Vma wanted) {
        return sourcesByPath.getOrDefault(wanted.filePath(), List.of()).stream()
                .filter(v -> v.shared() == wanted.shared() && v.offset() <= wanted.offset())
                .max(Comparator.comparing(wanted::sameBacking)
                        .thenComparing(this::hasLeft)
                        .thenComparing(Vma::offset))
                .map(v -> {
                    long page = v.start() + Math.min(wanted.offset() - v.offset(), v.length() - PAGE_BYTES);
                    return v.slice(page, page + PAGE_BYTES);
                });
    }

    private boolean hasLeft(Vma source) {
        return image.stream().noneMatch(v -> v.overlaps(source.start(), source.end()) && v.sameBacking(source));
    }

    private static long span(Vma wanted, Vma source) {
        return wanted.offset() + wanted.length() - source.offset();
    }

    /** Makes a view in the free range at {@code address}. A seal or a limit of the process may prevent this. */
    private void make(Vma wanted, Vma source, long address) {
        long span = span(wanted, source);
        long start = address + PAGE_BYTES;
        if (Kernel.failed(call(
                Nr.MREMAP, source.start(), PAGE_BYTES, PAGE_BYTES, MREMAP_MAYMOVE_FIXED | MREMAP_DONTUNMAP, address))) {
            return;
        }
        if (Kernel.failed(call(Nr.MREMAP, address, PAGE_BYTES, span, MREMAP_MAYMOVE_FIXED, start))) {
            call(Nr.MUNMAP, address, PAGE_BYTES);
            return;
        }
        if (span > wanted.length()) {
            call(Nr.MUNMAP, start, span - wanted.length());
        }
        views.put(wanted, start + span - wanted.length());
    }

    private long call(int nr, long... arguments) {
        return process.call(process.leader(), nr, arguments);
    }

    /** Returns whether a mapping of the process is a view. */
    boolean contains(Vma v) {
        return views.containsValue(v.start());
    }

    /** Opens the file of the view for a mapping. Returns a descriptor of the runtime, or a negative errno. */
    int open(Vma v) throws IOException {
        Long view = views.get(v);
        return view == null
                ? -Errno.ENOENT
                : ProcFs.mappingAt(process.pid(), view)
                        .map(mapping -> MappingFile.open(process.pid(), mapping))
                        .orElse(-Errno.ENOENT);
    }

    /** Moves the view for a mapping to its place. Returns false if there is no such view. */
    boolean map(Vma v) {
        Long view = views.remove(v);
        if (view != null) {
            String action = "mapping " + v.path();
            process.callOrThrow(
                    process.leader(), action, Nr.MREMAP, view, v.length(), v.length(), MREMAP_MAYMOVE_FIXED, v.start());
            process.callOrThrow(process.leader(), action, Nr.MPROTECT, v.start(), v.length(), v.protection());
        }
        return view != null;
    }

    /** Removes the views that were not needed. */
    public void removeUnused() {
        views.forEach((v, view) -> call(Nr.MUNMAP, view, v.length()));
        views.clear();
    }
}
