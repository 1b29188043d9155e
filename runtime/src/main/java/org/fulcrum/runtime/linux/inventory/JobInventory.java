package org.fulcrum.runtime.linux.inventory;

import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.inventory.Description.Holder;
import org.fulcrum.runtime.linux.net.RuntimeSockets;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.platform.job.FamilyPlan;
import org.fulcrum.runtime.platform.job.Kinship;
import org.fulcrum.runtime.platform.job.MemberFiles;
import org.fulcrum.runtime.platform.job.Obstacle;
import org.fulcrum.runtime.platform.job.OpenFile;

/**
 * Everything that the processes of a job hold. The result is exact only if all of them are frozen. Must be closed soon,
 * because the runtime has copies of the job's descriptors until then.
 */
public final class JobInventory implements AutoCloseable {
    private static final int EXIT_SIGNAL_FIELD = 35;
    private static final int EXIT_CODE_FIELD = 49;

    private final JobScope scope;
    private final DescriptorPool pool = new DescriptorPool();
    private final JobFindings findings = new JobFindings();
    private final List<Kinship> family = new ArrayList<>();
    private final List<Description> descriptions = new ArrayList<>();
    private final Map<String, List<Description>> descriptionsByLink = new HashMap<>();
    private final Map<Integer, List<MemberFiles.Descriptor>> tables = new LinkedHashMap<>();
    private final Map<Integer, MemberFiles> memberFiles = new HashMap<>();
    private final List<OpenFile> openFiles = new ArrayList<>();
    private List<UsedFile> files = List.of();

    private interface Reading {
        void of(int pid) throws IOException;
    }

    private JobInventory(JobScope scope) {
        this.scope = scope;
    }

    /** Examines the processes of a job. */
    public static JobInventory of(Set<Integer> members, JobScope scope) throws IOException {
        JobInventory inventory = new JobInventory(scope);
        try {
            inventory.read(new TreeSet<>(members));
            return inventory;
        } catch (IOException | RuntimeException e) {
            inventory.close();
            throw e;
        }
    }

    private void read(Set<Integer> members) throws IOException {
        forEach(members, this::readProcess);
        try {
            List<FamilyPlan.Birth> unusedPlan = FamilyPlan.of(family, PidNamespace.innerId(scope.firstPid()));
        } catch (IllegalArgumentException e) {
            findings.block(Obstacle.FAMILY, 0, e.getMessage() + "; wait for its end");
        }
        SocketStates.awaitDelivery(descriptions);
        Outsiders outsiders = new Outsiders(members);
        UsedFiles used = new UsedFiles(pool, outsiders, findings);
        OpenFileStates states = new OpenFileStates(scope, descriptions, outsiders, used, findings);
        descriptions.forEach(description -> openFiles.add(states.read(description)));
        forEach(
                tables.keySet(),
                pid -> memberFiles.put(
                        pid,
                        new MemberFiles(
                                used.ofLink(pid, "cwd").index(),
                                used.ofLink(pid, "exe").index(),
                                tables.getOrDefault(pid, List.of()),
                                used.mappedBy(pid),
                                states.watchesOf(pid),
                                states.locksOf(pid))));
        files = used.all();
    }

    /** A running process may end or change at any step. */
    private void forEach(Set<Integer> pids, Reading reading) {
        for (int pid : pids) {
            try {
                reading.of(pid);
            } catch (IOException | KernelException e) {
                findings.block(Obstacle.BUSY, pid, "it could not be examined (" + e.getMessage() + "); try again");
            }
        }
    }

    private void readProcess(int pid) throws IOException {
        String status = MemberChecks.status(pid);
        String[] stat = ProcFs.stat(pid);
        boolean isZombie = stat[0].equals("Z");
        if (isZombie && ProcFs.threads(pid).size() > 1) {
            findings.block(Obstacle.BUSY, pid, "its first thread has ended; wait for its end");
        }
        int parent = MemberChecks.numbers(status, "PPid").getLast();
        family.add(new Kinship(
                MemberChecks.numbers(status, "NSpid").getLast(),
                PidNamespace.innerId(parent),
                MemberChecks.numbers(status, "NSpgid").getLast(),
                MemberChecks.numbers(status, "NSsid").getLast(),
                Integer.parseInt(stat[EXIT_SIGNAL_FIELD]),
                isZombie ? Integer.parseInt(stat[EXIT_CODE_FIELD].strip()) : Kinship.ALIVE));
        if (!isZombie) {
            MemberChecks.check(pid, scope, findings);
            readDescriptors(pid);
        }
    }

    private void readDescriptors(int pid) {
        int pidfd = pool.add(Descriptors.pidfd(pid));
        List<MemberFiles.Descriptor> table = new ArrayList<>();
        Set<Integer> ofDeputy = Set.copyOf(RuntimeSockets.of(pid));
        for (Holder holder : Holder.allOf(pid)) {
            if (ofDeputy.contains(holder.number())) {
                continue;
            }
            List<Description> alike = descriptionsByLink.computeIfAbsent(holder.link(), _ -> new ArrayList<>());
            Description found = alike.stream()
                    .filter(known -> known.first().sharesFileWith(holder))
                    .findFirst()
                    .orElse(null);
            if (found == null) {
                long copy = Kernel.check(Descriptors.copyFromProcess(pidfd, holder.number()), "copying a descriptor");
                found = new Description(descriptions.size(), pool.add((int) copy));
                descriptions.add(found);
                alike.add(found);
            }
            found.holders().add(holder);
            table.add(new MemberFiles.Descriptor(
                    holder.number(), found.index(), (holder.info("flags", 8) & O_CLOEXEC) != 0));
        }
        tables.put(pid, table);
    }

    public JobScope scope() {
        return scope;
    }

    public JobFindings findings() {
        return findings;
    }

    public List<Kinship> family() {
        return family;
    }

    public List<UsedFile> files() {
        return files;
    }

    public List<OpenFile> openFiles() {
        return openFiles;
    }

    /** Returns the files of a living process. */
    public MemberFiles filesOf(int pid) {
        return Objects.requireNonNull(memberFiles.get(pid), "a frozen process has ended");
    }

    /** Frees the job from a file that it has as a standard stream. */
    public void free(UsedFile stream) {
        openFiles.replaceAll(
                open -> open.content() instanceof OpenFile.Regular regular && regular.file() == stream.index()
                        ? new OpenFile(open.flags(), new OpenFile.Freed())
                        : open);
    }

    @Override
    public void close() {
        pool.close();
    }
}
