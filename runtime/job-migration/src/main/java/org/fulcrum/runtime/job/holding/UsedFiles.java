package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.OpenFlags.O_PATH_CLOEXEC;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.JobScope;
import org.fulcrum.runtime.job.NameCaches;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.container.Containers;
import org.fulcrum.runtime.job.holding.UsedFile.Use;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.platform.Vma;

/**
 * Numbers the files of a job. All descriptors and mappings of one inode get one number, and one more per mount of a
 * container.
 */
public final class UsedFiles {
    private final JobScope scope;
    private final DescriptorPool pool;
    private final Outsiders outsiders;
    private final Containers containers;
    private final JobFindings findings;
    private final Map<String, UsedFile> byKey = new LinkedHashMap<>();
    private final Map<String, UsedFile> byMapping = new HashMap<>();
    private final List<Vma> attachments = new ArrayList<>();

    public UsedFiles(
            JobScope scope, DescriptorPool pool, Outsiders outsiders, Containers containers, JobFindings findings) {
        this.scope = scope;
        this.containers = containers;
        this.pool = pool;
        this.outsiders = outsiders;
        this.findings = findings;
    }

    /** Keeps a descriptor of the runtime open as long as the files. */
    int own(int fd) {
        return pool.add(fd);
    }

    public List<UsedFile> all() {
        return List.copyOf(byKey.values());
    }

    /** Returns the mappings of System V segments that {@link #mappedBy} has found. */
    public List<Vma> attachments() {
        return attachments;
    }

    /** Returns the file behind a descriptor of the runtime, which must stay open. */
    UsedFile of(int pid, int fd) {
        UsedFile file = new UsedFile(byKey.size(), pid, fd, containers.placeOf(fd));
        String mount = file.place()
                .map(place -> " " + place.container().firstPid() + place.mount().point())
                .orElse("");
        return byKey.computeIfAbsent(file.status().key() + mount, _ -> file);
    }

    /** Returns the file behind a link in /proc/PID. */
    public UsedFile ofLink(int pid, String name) {
        String link = "/proc/" + pid + "/" + name;
        return of(pid, pool.add(RUNTIME.require("opening " + link, Nr.OPEN, link, O_PATH_CLOEXEC)));
    }

    /** Returns the image of a container. */
    public UsedFile ofImage(Holder holder) {
        UsedFile image = ofLink(holder.pid(), "fd/" + holder.number());
        image.note(Use.OPEN, true);
        image.note(Use.IMAGE, true);
        return image;
    }

    /** Returns the files that a process has mapped. */
    public List<MemberFiles.Mapped> mappedBy(int pid, HoldingReader holdings) throws IOException {
        Map<String, MemberFiles.Mapped> mapped = new LinkedHashMap<>();
        List<Vma> mappings = ProcFs.mappings(pid);
        for (Vma v : mappings) {
            if (v.ioUring() && holdings.hasRing(v)) {
                continue;
            }
            Optional<Reason> obstacle = obstacle(v);
            obstacle.ifPresent(blocker -> findings.add(blocker, pid));
            if (v.systemV()) {
                attachments.add(v);
            } else if (v.mailbox()) {
                if (scope.ownsMailbox().test(pid, v)) {
                    mapped.put(v.device() + " " + v.inode(), mailbox(pid, v));
                }
            } else if (NameCaches.isOfNscd(v)) {
                mapped.put(v.device() + " " + v.inode(), cacheOfNscd(pid, v, mappings));
            } else if (obstacle.isEmpty() && v.inode() != 0 && !v.path().equals("/dev/zero")) {
                String key = v.device() + " " + v.inode();
                String link = linkOf(v);
                UsedFile file = byMapping.computeIfAbsent(key, _ -> ofLink(pid, link));
                boolean writable = v.shared() && FileCalls.isOpenForWriting("/proc/" + pid + "/" + link);
                file.note(Use.OPEN, v.shared());
                file.note(Use.MAPPED, v.shared());
                file.note(Use.WRITTEN, writable);
                if (writable && !v.javaCounters() && outsiders.sharesMemory(v)) {
                    findings.block(
                            Obstacle.OUTSIDER,
                            pid,
                            "a process outside the job maps " + v.path() + " too; start both with one `fulcrum run`");
                }
                mapped.merge(
                        key,
                        new MemberFiles.Mapped(v.device(), v.inode(), file.index(), writable),
                        (a, b) -> a.writable() ? a : b);
                boolean isMemory = v.sharedMemory() || v.path().startsWith("/dev/shm/");
                file.note(Use.OUTSIDER, v.shared() && !writable && isMemory && outsiders.sharesMemory(v));
            }
        }
        return List.copyOf(mapped.values());
    }

    /** A cache grows, so a process may have mapped it twice with different lengths. */
    private MemberFiles.Mapped cacheOfNscd(int pid, Vma v, List<Vma> mappings) {
        Vma longest = mappings.stream()
                .filter(other -> NameCaches.isOfNscd(other) && other.inode() == v.inode())
                .max(Comparator.comparingLong(Vma::length))
                .orElse(v);
        UsedFile copy = byMapping.computeIfAbsent(
                v.device() + " " + v.inode() + " " + longest.length(),
                _ -> of(pid, NameCaches.expiredCopy(pid, longest, pool)));
        return new MemberFiles.Mapped(v.device(), v.inode(), copy.index(), false);
    }

    private static String linkOf(Vma v) {
        return "map_files/" + Long.toHexString(v.start()) + "-" + Long.toHexString(v.end());
    }

    /**
     * The mailboxes of other processes become empty memory. From that, the library knows that its process has moved.
     */
    private MemberFiles.Mapped mailbox(int pid, Vma v) {
        UsedFile file = ofLink(pid, linkOf(v));
        file.note(Use.WRITTEN, true);
        file.note(Use.MAILBOX, true);
        return new MemberFiles.Mapped(v.device(), v.inode(), file.index(), true);
    }

    private static Optional<Reason> obstacle(Vma v) {
        String path = v.path();

        if (v.ioUring()) {
            return Optional.of(ObstacleKind.IO_URING.blocker(
                    "it maps an io_uring whose descriptor is closed; wait until the process has ended"));
        }
        boolean isDevice = path.startsWith("/dev/") && !path.startsWith("/dev/shm/") && !path.startsWith("/dev/zero");
        boolean isOfKernel = Stream.of("/anon_hugepage", "/[aio]", "/secretmem", "anon_inode:", "socket:")
                .anyMatch(path::startsWith);
        return isDevice || isOfKernel
                ? Optional.of(ObstacleKind.KERNEL_MAPPING.blocker(
                        "the mapping of " + path + " cannot move; wait until the job has removed it"))
                : Optional.empty();
    }
}
