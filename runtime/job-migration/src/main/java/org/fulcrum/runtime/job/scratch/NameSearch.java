package org.fulcrum.runtime.job.scratch;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.pages.ResidentPages;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.ByteSearch;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.Vma;

/** Searches the memory and the scripts of a job for paths in scratch directories. Does not stop the job. */
public final class NameSearch {
    private static final int CHUNK_BYTES = 1 << 20;

    /** Consecutive reads overlap, so that no path is cut. */
    private static final int OVERLAP_BYTES = 1_024;

    private static final int WINDOW_BYTES = 4_096;
    private static final long MAX_PROCESS_BYTES = 32L << 20;
    private static final long MAX_JOB_BYTES = 256L << 20;

    /** Runtimes reserve far more addresses than they use. Only the start of a larger mapping is searched. */
    private static final long MAX_MAPPING_BYTES = 256L << 20;

    private static final int MAX_SCRIPTS = 16;

    private final Map<String, ByteSearch> searchByDirectory = new LinkedHashMap<>();
    private final PathNames names = new PathNames();
    private final NativeMemory chunk = new NativeMemory(CHUNK_BYTES + OVERLAP_BYTES);
    private long leftBytes = MAX_JOB_BYTES;

    /** Prepares a search for the paths below these directories. */
    public NameSearch(List<String> directories) {
        directories.forEach(directory -> searchByDirectory.put(directory, new ByteSearch(directory + "/")));
    }

    /** Searches the stack and the heap of each process, and then its smallest mappings. Returns all names so far. */
    public PathNames inProcesses(Set<Integer> pids) {
        for (int pid : ProcFs.parentsFirst(pids)) {
            try (DescriptorPool pool = new DescriptorPool()) {
                addLink("/proc/" + pid + "/cwd");
                Holder.allOf(pid).forEach(holder -> addLink(holder.path()));
                int memory = pool.add(Descriptors.openForReading("/proc/" + pid + "/mem"));
                long share = Math.min(MAX_PROCESS_BYTES, Math.max(CHUNK_BYTES, MAX_JOB_BYTES / pids.size()));
                searchMemory(pid, memory, Math.min(leftBytes, share));
            } catch (IOException | KernelException ended) {
                // A process that has ended needs no files.
            }
        }
        return names;
    }

    private void addLink(String link) {
        String path = FileCalls.link(RUNTIME, link);
        searchByDirectory.keySet().forEach(directory -> names.addFrom(path, directory));
    }

    private void searchMemory(int pid, int memory, long maxBytes) throws IOException {
        List<Vma> mappings = ProcFs.mappings(pid).stream()
                .filter(v -> v.writable() && !v.shared() && v.inode() == 0)
                .sorted(Comparator.comparingLong(v ->
                        v.stack() ? 0 : Math.min(v.length(), v.path().equals("[heap]") ? CHUNK_BYTES : Long.MAX_VALUE)))
                .map(v -> v.slice(v.start(), v.start() + Math.min(v.length(), MAX_MAPPING_BYTES)))
                .toList();
        long left = maxBytes;
        try (ResidentPages pages = new ResidentPages(pid)) {
            for (int i = 0; i < mappings.size() && left > 0; i++) {
                // One large mapping must leave room for the others.
                long allowed = i == mappings.size() - 1 ? left : Math.max(left / 2, Math.min(left, CHUNK_BYTES));
                for (PageRun run : pages.of(mappings.get(i))) {
                    long bytes = Math.min(allowed, run.end() - run.start());
                    search(memory, run.start(), bytes);
                    allowed -= bytes;
                    left -= bytes;
                }
            }
        }
        leftBytes -= maxBytes - left;
    }

    /** A shell reads its script piece by piece, so small scripts count too. Takes descriptors of the runtime. */
    public void inScripts(UserAgent agent, List<Integer> scripts) {
        scripts.stream()
                .filter(fd -> FileStatus.of(fd).size() <= CHUNK_BYTES)
                .limit(MAX_SCRIPTS)
                .forEach(fd -> {
                    try (DescriptorPool pool = new DescriptorPool()) {
                        search(
                                pool.add(agent.tryReopen(fd, O_RDONLY)),
                                0,
                                FileStatus.of(fd).size());
                    }
                });
    }

    private void search(int fd, long start, long bytes) {
        for (long done = 0; done < bytes; done += CHUNK_BYTES) {
            long got = Kernel.call(Nr.PREAD64, fd, chunk.address(), Math.min(chunk.size(), bytes - done), start + done);
            if (got <= 0) {
                return;
            }
            searchByDirectory.forEach((directory, search) -> searchChunk(got, directory, search));
        }
    }

    /** Most memory contains no path, so only the surroundings of a match become a text. */
    private void searchChunk(long bytes, String directory, ByteSearch search) {
        for (long at = search.firstIn(chunk, 0, bytes); at >= 0; at = search.firstIn(chunk, at + WINDOW_BYTES, bytes)) {
            long start = Math.max(0, at - OVERLAP_BYTES);
            long end = Math.min(bytes, at + WINDOW_BYTES + OVERLAP_BYTES);
            String text = new String(chunk.get(start, (int) (end - start)), StandardCharsets.ISO_8859_1);
            names.addFrom(text, (int) (at - start), (int) (at - start) + WINDOW_BYTES, directory);
        }
    }
}
