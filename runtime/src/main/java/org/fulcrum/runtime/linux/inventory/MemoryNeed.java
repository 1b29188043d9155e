package org.fulcrum.runtime.linux.inventory;

import static org.fulcrum.runtime.abi.FileControl.KCMP_VM;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.linux.proc.KernelText;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.job.Obstacle;

/**
 * The memory that a job needs at a new home. There each process gets its own copy of the pages that it shares with
 * others since a fork.
 *
 * @param processes the processes that have an address space of their own
 * @param bytes all copies, their page tables, and the files in memory
 */
public record MemoryNeed(List<Integer> processes, long bytes) {
    /** A warning appears if the copies take at least this part of the memory that the job may still allocate. */
    private static final double NOTABLE_PART = 0.1;

    /** Counts the memory of some processes, and adds that of their files in memory. */
    public static MemoryNeed of(Set<Integer> members, long fileBytes) {
        List<Integer> processes = members.stream()
                .filter(pid -> Kernel.call(Nr.KCMP, pid, ProcFs.parent(pid).orElse(0), KCMP_VM, 0) != 0)
                .toList();
        return new MemoryNeed(processes, fileBytes + sum(processes, "status", "RssAnon:", "VmPTE:"));
    }

    private static long sum(List<Integer> processes, String file, String... keys) {
        return processes.stream()
                .map(pid -> ProcFs.text(pid, file).orElse(""))
                .flatMapToLong(text -> Stream.of(keys)
                        .mapToLong(key -> KernelText.sizeBytes(text, key).orElse(0)))
                .sum();
    }

    /** Returns a blocker if the copies would exceed the job's limit. The limit 0 means none. */
    public Optional<Reason> blocker(long limitBytes) {
        return limitBytes == 0 || bytes <= limitBytes || addedBytes() == 0
                ? Optional.empty()
                : Optional.of(Obstacle.MEMORY.blocker("the processes share memory since a fork, and would need "
                        + megabytes(bytes) + " as separate copies, but the job's limit is " + megabytes(limitBytes)
                        + "; wait for the end of the workers, or give such jobs more memory"));
    }

    /** Like {@link #blocker}, but also warns if the copies leave notably less room. Takes 11 ms per GiB. */
    public Optional<Reason> finding(long limitBytes) {
        if (limitBytes == 0 || bytes > limitBytes) {
            return blocker(limitBytes);
        }
        long added = notableCopyBytes(limitBytes);
        long room = limitBytes - bytes;
        return added == 0
                ? Optional.empty()
                : Optional.of(Reason.warning(
                        Obstacle.MEMORY.code(),
                        "the processes share memory since a fork, and need " + megabytes(added)
                                + " more as separate copies; the job is killed if it grows by more than "
                                + megabytes(room) + " after the move"));
    }

    /** Returns the size of the copies; 0 if they leave most of the room below a limit, or if there is no limit. */
    public long notableCopyBytes(long limitBytes) {
        long added = limitBytes == 0 ? 0 : addedBytes();
        return added < NOTABLE_PART * (limitBytes - bytes + added) ? 0 : added;
    }

    private long addedBytes() {
        return processes.size() < 2
                ? 0
                : processes.stream()
                        .map(pid -> ProcFs.text(pid, "smaps_rollup").orElse(""))
                        .mapToLong(text -> KernelText.sizeBytes(text, "Anonymous:")
                                        .orElse(0)
                                - KernelText.sizeBytes(text, "Pss_Anon:").orElse(0))
                        .sum();
    }

    private static String megabytes(long bytes) {
        return Math.round(bytes / 1e6) + " MB";
    }
}
