package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.SocketFlags.AF_UNIX;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.fulcrum.runtime.job.Holder;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.JobScope;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.container.Container;
import org.fulcrum.runtime.job.container.Containers;
import org.fulcrum.runtime.job.container.ImageFingerprint;
import org.fulcrum.runtime.job.container.RunningStarter;
import org.fulcrum.runtime.job.family.FamilyPlan;
import org.fulcrum.runtime.job.family.Kinship;
import org.fulcrum.runtime.job.family.MemberChecks;
import org.fulcrum.runtime.job.family.MemberWorkers;
import org.fulcrum.runtime.job.holding.CallerStreams;
import org.fulcrum.runtime.job.holding.Description;
import org.fulcrum.runtime.job.holding.FileLock;
import org.fulcrum.runtime.job.holding.HoldingReader;
import org.fulcrum.runtime.job.holding.JobRelays;
import org.fulcrum.runtime.job.holding.MemberFiles;
import org.fulcrum.runtime.job.holding.OpenFile;
import org.fulcrum.runtime.job.holding.Outsiders;
import org.fulcrum.runtime.job.holding.PipeEnd;
import org.fulcrum.runtime.job.holding.RegularFile;
import org.fulcrum.runtime.job.holding.UnconnectedSocket;
import org.fulcrum.runtime.job.holding.UsedFile;
import org.fulcrum.runtime.job.holding.UsedFiles;
import org.fulcrum.runtime.job.socket.OutsideConnection;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.net.RuntimeSockets;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.platform.Vma;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the processes of a job hold. The result is exact only if all of them are frozen. Must be closed soon,
 * because the runtime has copies of the job's descriptors until then.
 */
public final class JobInventory implements AutoCloseable {
    private static final int GROUP_FIELD = 2;
    private static final int TERMINAL_FIELD = 4;
    private static final int FOREGROUND_FIELD = 5;
    private static final int START_FIELD = 19;
    private static final int EXIT_SIGNAL_FIELD = 35;
    private static final int EXIT_CODE_FIELD = 49;

    private final JobScope scope;

    private final Containers containers;
    private final Map<Integer, Integer> pidsInJob = new HashMap<>();
    private final Map<Integer, UsedFile> imagesByStarter = new HashMap<>();
    private final ImageFingerprint.Cache fingerprints = new ImageFingerprint.Cache();
    private int namespaceLevel;
    private final DescriptorPool pool = new DescriptorPool();
    private final JobFindings findings = new JobFindings();
    private final List<Kinship> family = new ArrayList<>();
    private final List<Description> descriptions = new ArrayList<>();
    private final Map<String, List<Description>> descriptionsByLink = new HashMap<>();
    private final Map<Integer, List<MemberFiles.Descriptor>> tables = new LinkedHashMap<>();
    private final Map<Integer, MemberFiles> memberFiles = new TreeMap<>();
    private final List<OpenFile> openFiles = new ArrayList<>();
    private @Nullable CallerStreams streams;
    private List<UsedFile> files = List.of();
    private List<Vma> attachments = List.of();
    private List<OutsideConnection> outsideConnections = List.of();

    private interface Reading {
        void of(int pid) throws IOException;
    }

    private JobInventory(JobScope scope) {
        this.scope = scope;
        containers = new Containers(scope, findings);
    }

    /** Examines the processes of a job. {@code root} is an agent of root. */
    static JobInventory of(Set<Integer> members, JobScope scope, JobRelays relays, Agent root) throws IOException {
        JobInventory inventory = new JobInventory(scope);
        try {
            inventory.read(new LinkedHashSet<>(ProcFs.parentsFirst(members)), relays, root);
            return inventory;
        } catch (IOException | RuntimeException e) {
            inventory.close();
            throw e;
        }
    }

    private void read(Set<Integer> members, JobRelays relays, Agent root) throws IOException {
        namespaceLevel = MemberChecks.numbers(MemberChecks.status(scope.model()), "NSpid")
                        .size()
                - 1;
        Set<Integer> examined = containers.findStarters(members);
        forEach(examined, this::readProcess);
        MemberWorkers.map(List.copyOf(tables.keySet()), this::checkRights).forEach(findings::addAll);
        try {
            List<FamilyPlan.Birth> unusedPlan = FamilyPlan.of(family, PidNamespace.innerId(scope.firstPid()));
        } catch (IllegalArgumentException e) {
            findings.block(Obstacle.FAMILY, 0, e.getMessage() + "; wait for its end");
        }

        Outsiders outsiders = new Outsiders(members);
        UsedFiles used = new UsedFiles(scope, pool, outsiders, containers, findings);
        Map<Integer, Integer> ownPids = new HashMap<>(pidsInJob);
        ownPids.keySet().retainAll(examined);
        HoldingReader states = new HoldingReader(scope, descriptions, ownPids, outsiders, used, findings);
        streams = states.streams();
        openFiles.addAll(states.readAll(relays, root));
        outsideConnections = states.outsideConnections();
        if (states.watchesReads()) {
            throw new JobRefused(
                    Obstacle.DESCRIPTOR,
                    "the job watches its files for reads (inotify), and would see those of the move; wait until it has stopped that");
        }
        family.replaceAll(process -> states.hasTerminal(process.terminal()) ? process : process.withTerminal(0, false));
        descriptions.forEach(this::checkNameInContainer);
        forEach(
                tables.keySet(),
                pid -> memberFiles.put(
                        pid,
                        containers.isStarter(pid)
                                ? filesOfStarter(pid, used)
                                : new MemberFiles(
                                        used.ofLink(pid, "cwd").index(),
                                        used.ofLink(pid, "exe").index(),
                                        tables.getOrDefault(pid, List.of()),
                                        used.mappedBy(pid, states),
                                        states.watchesOf(pid),
                                        states.locksOf(pid))));
        files = used.all();
        attachments = used.attachments();
        memberFiles.keySet().forEach(pid -> checkLocks(pid, outsiders));
        starters().keySet().forEach(pid -> checkLocksOfStarter(pid, states.locksOf(pid)));
        IdentityChecks.checkStartTimes(this);
    }

    /** A starter has left its working directory, so that of its program counts. */
    private MemberFiles filesOfStarter(int pid, UsedFiles used) {
        Optional<RunningStarter> starter = Optional.ofNullable(starters().get(pid));
        starter.flatMap(RunningStarter::session)
                .ifPresent(session -> imagesByStarter.put(pid, used.ofImage(session.image())));
        int directory = used.ofLink(starter.map(RunningStarter::program).orElse(pid), "cwd")
                .index();
        return new MemberFiles(
                directory, directory, tables.getOrDefault(pid, List.of()), List.of(), List.of(), List.of());
    }

    /** The replacement of a starter takes no locks. It only shares those that another process takes again. */
    private void checkLocksOfStarter(int pid, List<FileLock> locks) {
        for (FileLock lock : locks) {
            Holder own = new Holder(pid, lock.descriptor());
            boolean isShared = lock.kind() != FileLock.Kind.POSIX
                    && descriptions.stream()
                            .filter(file -> file.holders().contains(own))
                            .flatMap(file -> file.holders().stream())
                            .anyMatch(holder -> !containers.isStarter(holder.pid()));
            if (!isShared) {
                findings.block(
                        Obstacle.DESCRIPTOR,
                        pid,
                        "only Apptainer has the lock on " + own.link()
                                + ", which would be lost; wait for the end of the container");
            }
        }
    }

    /** A lock is free for a moment between the two homes. A process that has the file open may try to take it then. */
    private void checkLocks(int pid, Outsiders outsiders) {
        MemberFiles own = filesOf(pid);
        own.locks().stream()
                .filter(FileLock::exclusive)
                .flatMap(lock -> own.descriptors().stream().filter(entry -> entry.number() == lock.descriptor()))
                .map(entry -> descriptions.get(entry.openFile()))
                .distinct()
                .filter(file -> !outsiders.holding(file.fd()).isEmpty())
                .forEach(file -> findings.block(
                        Obstacle.DESCRIPTOR,
                        pid,
                        "it has locked " + file.link() + ", which a process outside the job has open and could lock"
                                + " during the move; wait until the job has released the lock"));
    }

    private void checkNameInContainer(Description file) {
        boolean hasName = switch (openFiles.get(file.index()).content()) {
            case PipeEnd end -> !end.path().isEmpty();
            case UnconnectedSocket socket ->
                socket.kind().domain() == AF_UNIX && socket.address().length > 2 && socket.address()[2] != 0;
            default -> false;
        };
        if (hasName && containers.of(file.first().pid()).isPresent()) {
            findings.block(
                    Obstacle.DESCRIPTOR,
                    file.first().pid(),
                    "descriptor " + file.first().number()
                            + " is a named pipe or socket in a container; wait until the job has closed it");
        }
    }

    /** A running process may end or change at any step. */
    private void forEach(Set<Integer> pids, Reading reading) throws JobRefused {
        for (int pid : pids) {
            try {
                reading.of(pid);
            } catch (JobRefused e) {
                throw e;
            } catch (IOException | KernelException e) {
                findings.blockUnreadable(pid, e);
            }
        }
    }

    private JobFindings checkRights(int pid) {
        JobFindings found = new JobFindings();
        try {
            RunningStarter starter = starters().get(pid);
            if (starter != null) {
                MemberChecks.checkConfinement(pid, scope, found);
                for (int server : starter.servers()) {
                    MemberChecks.checkConfinement(server, scope, found);
                }
            } else if (!containers.isStarter(pid)) {
                MemberChecks.check(
                        pid,
                        containers.of(pid).map(Containers.Found::firstPid).orElse(scope.mountModel()),
                        scope,
                        found);
            }
        } catch (IOException | KernelException e) {
            found.blockUnreadable(pid, e);
        }
        return found;
    }

    private void readProcess(int pid) throws IOException {
        String status = MemberChecks.status(pid);
        String[] stat = ProcFs.stat(pid);
        boolean isZombie = stat[0].equals("Z");
        if (isZombie && ProcFs.threads(pid).size() > 1) {
            boolean lasts = ProcFs.isAlive(pid, Long.parseLong(stat[START_FIELD]));
            findings.block(
                    lasts ? Obstacle.PROCESS : Obstacle.BUSY, pid, "its first thread has ended; wait for its end");
        }
        int parent = MemberChecks.numbers(status, "PPid").getLast();
        family.add(new Kinship(
                MemberChecks.numbers(status, "NSpid").get(namespaceLevel),
                pidsInJob.computeIfAbsent(parent, PidNamespace::innerId),
                MemberChecks.numbers(status, "NSpgid").get(namespaceLevel),
                MemberChecks.numbers(status, "NSsid").get(namespaceLevel),
                Integer.parseInt(stat[EXIT_SIGNAL_FIELD]),
                isZombie ? Integer.parseInt(stat[EXIT_CODE_FIELD].strip()) : Kinship.ALIVE,
                isZombie ? 0 : Integer.parseInt(stat[TERMINAL_FIELD]),
                stat[GROUP_FIELD].equals(stat[FOREGROUND_FIELD])));
        pidsInJob.put(pid, family.getLast().pid());
        containers.add(pid, parent, family.getLast());
        if (!isZombie) {
            readDescriptors(pid);
        }
    }

    private void readDescriptors(int pid) {
        int pidfd = pool.add(Descriptors.pidfd(pid));
        List<MemberFiles.Descriptor> table = new ArrayList<>();
        Set<Integer> ofDeputy = Set.copyOf(RuntimeSockets.of(pid));
        for (Holder holder : Holder.allOf(pid)) {
            if (ofDeputy.contains(holder.number()) || containers.isStarter(pid) && !RunningStarter.keeps(holder)) {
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

    public List<Containers.Found> containers() {
        return containers.all();
    }

    /** Returns the starters of Apptainer by their pids. */
    public Map<Integer, RunningStarter> starters() {
        return containers.starters();
    }

    /** Returns empty if the container has just ended. */
    Optional<UsedFile> imageOf(RunningStarter starter) {
        return Optional.ofNullable(imagesByStarter.get(starter.pid()));
    }

    ImageFingerprint.Cache fingerprints() {
        return fingerprints;
    }

    /** Returns the pid by which the job knows a process. A container may know it by another one. */
    public int pidInJob(int pid) {
        return Objects.requireNonNull(pidsInJob.get(pid), "a frozen process has ended");
    }

    /** Returns the pids that the processes of containers have in the job. */
    public Set<Integer> pidsInContainers() {
        return containers().stream()
                .flatMap(container -> container.members().stream())
                .map(Container.Member::pid)
                .collect(Collectors.toSet());
    }

    /**
     * Returns the processes of containers that a target can only create from the frozen job. Others enter their
     * container later, unless it has a PID namespace. Release 0.3 cannot do that, but refuses only the containers of
     * Apptainer.
     */
    public Set<Integer> latePids() {
        return containers().stream()
                .filter(container -> container.starter().isEmpty()
                        || container.members().getFirst().innerPid() == 1)
                .flatMap(container -> container.members().stream())
                .map(Container.Member::pid)
                .collect(Collectors.toSet());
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

    /** Returns the runtime's descriptor for one of the {@link #openFiles}. */
    public int descriptorOf(int openFile) {
        return descriptions.get(openFile).fd();
    }

    /** Returns the live connections that may be reset. */
    public List<OutsideConnection> outsideConnections() {
        return outsideConnections;
    }

    /** Returns the mappings of System V segments. */
    List<Vma> attachments() {
        return attachments;
    }

    /** Returns the files of all living processes, in the order of their pids. */
    public Map<Integer, MemberFiles> filesByPid() {
        return memberFiles;
    }

    /** Returns the files of a living process. */
    public MemberFiles filesOf(int pid) {
        return Objects.requireNonNull(memberFiles.get(pid), "a frozen process has ended");
    }

    /** Relays or frees a file that the job has as a standard stream. Returns false if the job also reads the file. */
    public boolean replaceStream(UsedFile stream, String cause) {
        List<Description> all = descriptions.stream()
                .filter(file -> openFiles.get(file.index()).content() instanceof RegularFile regular
                        && regular.file() == stream.index())
                .toList();
        if (all.stream().anyMatch(Description::reads)) {
            return false;
        }
        all.forEach(file ->
                openFiles.set(file.index(), Objects.requireNonNull(streams).replace(file, cause)));
        return true;
    }

    /** Returns the streams that need new relays. */
    public List<CallerStreams.Stream> callerStreams() {
        return Objects.requireNonNull(streams).all();
    }

    @Override
    public void close() {
        pool.close();
    }
}
