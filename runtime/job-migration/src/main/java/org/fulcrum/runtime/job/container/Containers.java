package org.fulcrum.runtime.job.container;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.JobScope;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.family.Kinship;
import org.fulcrum.runtime.job.family.MemberChecks;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.jspecify.annotations.Nullable;

/** Finds the containers of a job (docs/users/containers.md). */
public final class Containers {
    private final JobScope scope;
    private final JobFindings findings;
    private final List<Found> all = new ArrayList<>();
    private final Map<Integer, Found> byPid = new HashMap<>();
    private final Map<Integer, RunningStarter> starters = new LinkedHashMap<>();
    private final Set<Integer> starterPids = new HashSet<>();
    private @Nullable MountTable jobMounts;

    /**
     * A container, with the pid of its first process on this node. {@link Container} describes the other fields.
     *
     * @param starter the starter of Apptainer that has the container's session
     * @param hasOwnUsers false if a setuid starter has created the container
     */
    public record Found(
            int firstPid,
            List<Container.Member> members,
            int uid,
            int gid,
            MountPlan plan,
            Optional<RunningStarter> starter,
            boolean hasOwnUsers,
            int userNamespaceOf,
            boolean hasOwnIpc) {}

    /** The place of a file that the job has opened through a mount of a container. */
    public record Place(Found container, Container.Mount mount) {}

    public Containers(JobScope scope, JobFindings findings) {
        this.scope = scope;
        this.findings = findings;
    }

    /**
     * Finds the starters among all processes, parents first. Must be called first. Returns the processes to examine:
     * neither the servers, nor those of a container that is just starting or ending.
     */
    public Set<Integer> findStarters(Set<Integer> members) throws JobRefused {
        Set<Integer> examined = new LinkedHashSet<>(members);
        for (int pid : members) {
            if (examined.contains(pid) && ApptainerProcesses.isStarter(pid)) {
                starterPids.add(pid);
                Optional<RunningStarter> starter = running(pid);
                if (starter.isPresent()) {
                    starters.put(pid, starter.get());
                    starter.get().servers().forEach(examined::remove);
                } else {
                    findings.block(
                            Obstacle.BUSY,
                            pid,
                            "Apptainer is starting or ending a container, or its release is unknown; try again");
                    examined.removeIf(
                            other -> other != pid && ProcFs.withAncestors(other).contains(pid));
                }
            }
        }
        return examined;
    }

    private Optional<RunningStarter> running(int pid) throws JobRefused {
        List<Integer> children = ProcFs.children(pid);
        try {
            return RunningStarter.of(pid, jobMounts());
        } catch (JobRefused e) {
            if (children.equals(ProcFs.children(pid))) {
                throw e;
            }
            return Optional.empty();
        } catch (IOException ending) {
            return Optional.empty();
        }
    }

    private MountTable jobMounts() throws IOException {
        if (jobMounts == null) {
            jobMounts = MountTable.of(scope.mountModel());
        }
        return jobMounts;
    }

    /** Adds a process of the job. Parents must come first. */
    public void add(int pid, int parent, Kinship kinship) throws IOException {
        Found container = byPid.get(parent);
        if (isStarter(pid) && container != null) {
            throw RunningStarter.refusal(pid, "runs inside another container");
        }
        try {
            if (container == null
                    && kinship.isAlive()
                    && !isStarter(pid)
                    && !FileStatus.isSameFile("ns/mnt", pid, scope.mountModel())) {
                container = enteredBy(pid, parent).orElse(null);
            }
            require(container != null || !isStarter(parent), "its mounts were not found");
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
            if (isStarter(parent) && ProcessId.of(pid).isAlive()) {
                throw RunningStarter.refusal(parent, "runs process " + pid + " in a container, and " + e.getMessage());
            }
            findings.block(
                    ObstacleKind.NAMESPACE, pid, "it runs in a container, and " + e.getMessage() + MemberChecks.REMEDY);
        }
    }

    /** Returns the container of a process whose parent is outside. Returns empty if root has made its mounts. */
    private Optional<Found> enteredBy(int pid, int parent) throws IOException {
        Optional<RunningStarter> starter = sharing(
                "ns/mnt",
                pid,
                starters.values().stream()
                        .filter(each -> each.session().isPresent())
                        .toList(),
                RunningStarter::program);
        require(starter.isPresent() || !isStarter(parent), "its image was not found");
        boolean hasOwnUsers = !FileStatus.isSameFile("ns/user", pid, scope.model());
        if (!hasOwnUsers && starter.isEmpty()) {
            return Optional.empty();
        }
        require(pid != scope.firstPid(), "is the job's first process");
        require(
                PidNamespace.innerId(pid) == 1 || FileStatus.isSameFile("ns/pid", pid, scope.model()),
                "has entered it from outside");
        Optional<Found> known = sharing("ns/mnt", pid, all, Found::firstPid);
        if (known.isPresent()) {
            return Optional.of(enterAgain(known.get()));
        }
        MountPlan plan = new MountPlan(
                MountTable.of(pid),
                jobMounts(),
                starter.flatMap(RunningStarter::session).map(RunningStarter.Session::device),
                starter.isPresent() ? MountTable.of(starter.get().pid()).all() : List.of());
        // Such an overlay marks its replaced directories with attributes that only root can read.
        require(hasOwnUsers || plan.overlay().isEmpty(), "a setuid starter has mounted its overlay");
        if (!hasOwnUsers) {
            findings.warn(
                    Obstacle.CONFINED,
                    pid,
                    "its setuid container gets a user namespace, where the files of other users seem to belong to nobody");
        }
        all.add(new Found(
                pid,
                new ArrayList<>(),
                hasOwnUsers ? innerId(pid, "uid_map") : scope.user().uid(),
                hasOwnUsers ? innerId(pid, "gid_map") : scope.user().gid(),
                plan,
                starter,
                hasOwnUsers,
                sharing("ns/user", pid, all, Found::firstPid)
                        .map(other -> other.members().getFirst().pid())
                        .orElse(0),
                hasOwnIpc(pid)));
        return Optional.of(all.getLast());
    }

    /**
     * Notes that a further process with an outside parent joins the namespaces of a container. Release 0.3 would create
     * that process outside of the container, and refuses an image with this note.
     */
    private Found enterAgain(Found known) {
        if (known.userNamespaceOf != 0) {
            return known;
        }
        Found joined = new Found(
                known.firstPid,
                known.members,
                known.uid,
                known.gid,
                known.plan,
                known.starter,
                known.hasOwnUsers,
                known.members.getFirst().pid(),
                known.hasOwnIpc);
        all.set(all.indexOf(known), joined);
        byPid.replaceAll((_, container) -> container.firstPid == known.firstPid ? joined : container);
        return joined;
    }

    private boolean hasOwnIpc(int pid) throws IOException {
        boolean isOwn = !FileStatus.isSameFile("ns/ipc", pid, scope.model());
        require(
                !isOwn || sharing("ns/ipc", pid, all, Found::firstPid).isEmpty(),
                "shares its IPC namespace with another container");
        return isOwn;
    }

    /** Returns the first candidate that has the same namespace as a process. */
    private static <T> Optional<T> sharing(String link, int pid, List<T> candidates, ToIntFunction<T> pidOf)
            throws IOException {
        for (T candidate : candidates) {
            if (FileStatus.isSameFile(link, pid, pidOf.applyAsInt(candidate))) {
                return Optional.of(candidate);
            }
        }
        return Optional.empty();
    }

    /** Returns whether {@link #findStarters} has recognized a process, whether its container runs or not. */
    public boolean isStarter(int pid) {
        return starterPids.contains(pid);
    }

    /** Returns the starters whose containers run, by their pids. */
    public Map<Integer, RunningStarter> starters() {
        return starters;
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
