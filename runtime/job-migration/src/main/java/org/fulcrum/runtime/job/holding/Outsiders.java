package org.fulcrum.runtime.job.holding;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.proc.MappingLines;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.KernelFiles;
import org.fulcrum.runtime.platform.Vma;
import org.jspecify.annotations.Nullable;

/**
 * The processes of this node outside a job, and their files. The runtime, its children and the job's own
 * {@code fulcrum-job} do not count.
 */
public final class Outsiders {
    private final List<Integer> pids = new ArrayList<>();
    private final Map<String, List<Holder>> holdersByLink = new HashMap<>();
    private @Nullable Map<String, Boolean> writableByMappedFile;

    public Outsiders(Set<Integer> members) throws IOException {
        int runtime = (int) ProcessHandle.current().pid();
        pids.addAll(ProcFs.numbersIn(Path.of("/proc")));
        Set<Integer> helpers = new HashSet<>(ProcFs.children(runtime));
        members.stream()
                .flatMap(pid -> ProcFs.parent(pid).stream())
                .distinct()
                .filter(parent -> ProcFs.status(parent, "Name").orElse("").startsWith("fulcrum-job"))
                .forEach(helpers::add);
        Map<Integer, Boolean> inJob = new HashMap<>(Map.of(0, false, 1, false));
        members.forEach(pid -> inJob.put(pid, true));
        pids.removeIf(pid -> pid == runtime || helpers.contains(pid) || descendsFromMember(pid, inJob));
        pids.stream()
                .flatMap(pid -> Holder.allOf(pid).stream())
                .forEach(holder -> holdersByLink
                        .computeIfAbsent(holder.link(), _ -> new ArrayList<>())
                        .add(holder));
    }

    /** A running job has new processes by now. */
    private static boolean descendsFromMember(int pid, Map<Integer, Boolean> known) {
        Boolean result = known.putIfAbsent(pid, false);
        if (result == null) {
            result = descendsFromMember(ProcFs.parent(pid).orElse(0), known);
            known.put(pid, result);
        }
        return result;
    }

    /** Returns the descriptors of outsiders for the same file, pipe or socket as a descriptor of the runtime. */
    public List<Holder> holding(int fd) {
        String key = FileStatus.of(fd).key();
        return named(new Holder((int) ProcessHandle.current().pid(), fd).link()).stream()
                .filter(holder -> FileStatus.ofTarget(holder.path())
                        .filter(s -> s.key().equals(key))
                        .isPresent())
                .toList();
    }

    boolean contains(int pid) {
        return pids.contains(pid);
    }

    List<Holder> named(String link) {
        return holdersByLink.getOrDefault(link, List.of());
    }

    boolean shares(Description description) {
        return named(description.first().link()).stream().anyMatch(description.first()::sharesFileWith);
    }

    /** Returns the outsiders that have the file of a descriptor of the runtime open for writing. */
    Set<Integer> writers(int fd) {
        return holding(fd).stream()
                .filter(holder -> FileCalls.isOpenForWriting(holder.path()))
                .map(Holder::pid)
                .collect(Collectors.toSet());
    }

    /** Returns whether an outsider also has a shared mapping of a file, and one of the two mappings is writable. */
    boolean sharesMemory(Vma mapping) {
        if (writableByMappedFile == null) {
            writableByMappedFile = pids.stream()
                    .flatMap(pid -> ProcFs.text(pid, "maps").orElse("").lines())
                    .filter(line -> line.charAt(line.indexOf(' ') + "rwxs".length()) == 's')
                    .map(MappingLines::parse)
                    .collect(Collectors.toMap(v -> v.device() + " " + v.inode(), Vma::writable, Boolean::logicalOr));
        }
        Boolean writable = writableByMappedFile.get(mapping.device() + " " + mapping.inode());
        return writable != null && (writable || mapping.writable());
    }

    /** Returns whether an outsider waits for a lock on a file, which is named as in /proc/locks. */
    boolean waitsForLock(String file) {
        return KernelFiles.read(Path.of("/proc/locks"))
                .lines()
                .filter(line -> line.contains("->"))
                .map(line -> List.of(line.split("\\s+")))
                .anyMatch(words ->
                        words.contains(file) && pids.contains(Integer.valueOf(words.get(words.indexOf(file) - 1))));
    }
}
