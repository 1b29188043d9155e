package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.abi.FileControl.KCMP_VM;

import java.io.IOException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Kernel;

/**
 * The memory that the processes of a running job share since a fork. At a new home, a process shares such pages with
 * its parent, its children and its siblings, as long as they run the same program.
 *
 * @param heirs the processes that share a notable part of their memory with the parent that has forked them
 * @param savedBytes by how much the shared pages lower the sum of the sizes of all processes
 * @param copiedBytes the shared pages of processes without such relatives; each of them gets a copy
 */
public record MemoryNeed(Set<Integer> heirs, long savedBytes, long copiedBytes) {
    /** Less memory is not worth a look at its pages. */
    public static final long MIN_BYTES = 2 << 20;

    private static final double NOTABLE_PART = 0.1;
    private static final long NOTABLE_BYTES = 16 << 20;

    /** Examines the processes that run the same program as another one. Takes 11 ms per GiB of theirs. */
    public static MemoryNeed of(Set<Integer> members) {
        Map<String, List<Integer>> byLineage = members.stream()
                .filter(pid -> ProcFs.privateBytes(pid) >= MIN_BYTES)
                .filter(pid -> Kernel.call(Nr.KCMP, pid, ProcFs.parent(pid).orElse(0), KCMP_VM, 0) != 0)
                .collect(Collectors.groupingBy(MemoryNeed::lineageOf));
        Set<Integer> heirs = new HashSet<>();
        long saved = 0;
        long copied = 0;
        for (List<Integer> relatives : byLineage.values()) {
            Set<Integer> parents = relatives.stream()
                    .flatMap(pid -> ProcFs.parent(pid).stream())
                    .collect(Collectors.toSet());
            for (int pid : relatives.size() > 1 ? relatives : List.<Integer>of()) {
                String sizes = ProcFs.text(pid, "smaps_rollup").orElse("");
                long anonymous = KernelText.sizeBytes(sizes, "Anonymous:").orElse(0);
                long shared =
                        anonymous - KernelText.sizeBytes(sizes, "Pss_Anon:").orElse(anonymous);
                boolean isChild = relatives.contains(ProcFs.parent(pid).orElse(0));
                if (isChild && shared >= NOTABLE_PART * anonymous) {
                    heirs.add(pid);
                }
                if (heirs.contains(pid) || parents.contains(pid)) {
                    saved += shared;
                } else if (!isChild) {
                    copied += shared;
                }
            }
        }
        return new MemoryNeed(heirs, saved, copied);
    }

    /** Each execve(2) writes a new auxiliary vector, and a fork copies it. */
    private static String lineageOf(int pid) {
        try {
            return HexFormat.of().formatHex(ProcFs.bytes(pid, "auxv"));
        } catch (IOException ended) {
            return Integer.toString(pid);
        }
    }

    /** Returns a warning if the job needs notably more memory at a new home. */
    public Optional<Reason> warning() {
        return copiedBytes < NOTABLE_BYTES
                ? Optional.empty()
                : Optional.of(Obstacle.MEMORY.warning(
                        "processes without a common parent in the job share memory since a fork, and need "
                                + ByteSize.of(copiedBytes) + " more as separate copies"));
    }

    /** Returns a blocker if the copies make a captured job exceed its limit. The limit 0 means none. */
    public Optional<Reason> blocker(long neededBytes, long limitBytes) {
        return limitBytes == 0 || neededBytes <= limitBytes || savedBytes + copiedBytes == 0
                ? Optional.empty()
                : Optional.of(Obstacle.MEMORY.blocker(
                        "some pages that the processes share would become separate copies, so the job would need "
                                + ByteSize.of(neededBytes) + ", but its limit is " + ByteSize.of(limitBytes)
                                + "; wait for the end of the workers, or give such jobs more memory"));
    }
}
