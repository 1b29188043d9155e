package org.fulcrum.runtime.job.container;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.JobScope;
import org.fulcrum.runtime.job.family.Kinship;
import org.fulcrum.runtime.job.family.MemberChecks;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.ProcFs;

/** Finds the containers of a job (docs/users/what-moves.md). */
public final class Containers {

    private final JobScope scope;
    private final JobFindings findings;
    private final List<Found> all = new ArrayList<>();
    private final Map<Integer, Found> byPid = new HashMap<>();

    /** A container, with the pid of its first process on this node. */
    public record Found(int firstPid, List<Container.Member> members, int uid, int gid, MountPlan plan) {}

    /** The place of a file that the job has opened through a mount of a container. */
    public record Place(Found container, Container.Mount mount) {}

    public Containers(JobScope scope, JobFindings findings) {
        this.scope = scope;
        this.findings = findings;
    }

    /** Adds a process of the job. Parents must come first. */
    public void add(int pid, int parent, Kinship kinship) throws IOException {
        Found container = byPid.get(parent);
        try {
            if (container == null
                    && kinship.isAlive()
                    && !FileStatus.isSameFile("ns/user", pid, scope.model())
                    && !FileStatus.isSameFile("ns/mnt", pid, scope.mountModel())) {
                container = examine(pid);
                all.add(container);
            }
            if (container != null) {
                container.members().add(new Container.Member(kinship.pid(), PidNamespace.innerId(pid)));
                byPid.put(pid, container);
                // The new namespaces have one owner, so capabilities could undo mounts that are locked now.
                require(
                        !kinship.isAlive()
                                || ProcFs.threads(pid).stream().allMatch(tid -> ProcFs.statusMask(tid, "CapPrm") == 0),
                        "it has capabilities there");
            }
        } catch (IllegalArgumentException e) {
            findings.block(
                    ObstacleKind.NAMESPACE, pid, "it runs in a container, and " + e.getMessage() + MemberChecks.REMEDY);
        }
    }

    private Found examine(int pid) throws IOException {
        require(pid != scope.firstPid(), "is the job's first process");
        require(
                PidNamespace.innerId(pid) == 1 || FileStatus.isSameFile("ns/pid", pid, scope.model()),
                "has entered it from outside");
        for (Found other : all) {
            require(!FileStatus.isSameFile("ns/user", pid, other.firstPid()), "its parent has ended");
        }
        return new Found(
                pid,
                new ArrayList<>(),
                innerId(pid, "uid_map"),
                innerId(pid, "gid_map"),
                new MountPlan(mounts(pid), mounts(scope.mountModel())));
    }

    private static String mounts(int pid) throws IOException {
        return new String(ProcFs.bytes(pid, "mountinfo"), StandardCharsets.ISO_8859_1);
    }

    private static int innerId(int pid, String map) {
        List<String> words = List.of(ProcFs.text(pid, map).orElse("").strip().split("\\s+"));
        require(words.size() == 3 && words.getLast().equals("1"), "that has not exactly one user and group");
        return Integer.parseUnsignedInt(words.getFirst());
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    public List<Found> all() {
        return all;
    }

    public Optional<Found> of(int pid) {
        return Optional.ofNullable(byPid.get(pid));
    }

    /** Returns the place of the file behind a descriptor of the runtime. */
    public Optional<Place> placeOf(int fd) {
        int id = all.isEmpty()
                ? 0
                : (int) new Holder((int) ProcessHandle.current().pid(), fd).info("mnt_id", 10);
        return all.stream()
                .flatMap(container -> container.plan().mountOf(id).map(mount -> new Place(container, mount)).stream())
                .findFirst();
    }
}
