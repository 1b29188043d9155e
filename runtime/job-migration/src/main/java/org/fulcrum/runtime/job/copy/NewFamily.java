package org.fulcrum.runtime.job.copy;

import static org.fulcrum.runtime.abi.Prctl.PR_SET_NO_NEW_PRIVS;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_PARENT;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NODEV;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NOEXEC;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NOSUID;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_REC;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_SLAVE;
import static org.fulcrum.runtime.abi.ProcessFlags.P_PID;
import static org.fulcrum.runtime.abi.ProcessFlags.WEXITED_ALL;
import static org.fulcrum.runtime.abi.ProcessFlags.WNOWAIT;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;
import static org.fulcrum.runtime.abi.SignalNumbers.SIG_UNBLOCK;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.container.Container;
import org.fulcrum.runtime.job.container.NewNamespaces;
import org.fulcrum.runtime.job.container.ServerPause;
import org.fulcrum.runtime.job.family.CarriedPages;
import org.fulcrum.runtime.job.family.EarlyProcesses;
import org.fulcrum.runtime.job.family.FamilyPlan;
import org.fulcrum.runtime.job.family.HelperSettings;
import org.fulcrum.runtime.job.family.Kinship;
import org.fulcrum.runtime.job.family.MemberSettingsCalls;
import org.fulcrum.runtime.job.family.NewSessions;
import org.fulcrum.runtime.job.family.NextPids;
import org.fulcrum.runtime.job.holding.TerminalEnd;
import org.fulcrum.runtime.job.image.JobImage;
import org.fulcrum.runtime.job.scratch.ScratchListing;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.PinnedFile;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.memory.StagedMemory;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.state.ThreadRebuild;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.platform.ProcessImage;

/** Creates an agent for each process of a job. All of them end if this object is closed before {@link #keep}. */
public final class NewFamily implements AutoCloseable {

    private static final int SIGNAL_BITS = 0x7f;
    private static final String LAST_PID = "/proc/sys/kernel/ns_last_pid";

    private final Agent keeper;
    private final NewSessions sessions;
    private final CarriedPages carried;
    private final JobImage image;
    private final JobUser user;
    private final List<FamilyPlan.Birth> births;
    private final Map<Integer, Agent> agents = new HashMap<>();
    private final Map<Integer, Container> containersByPid = new HashMap<>();
    private final Set<Integer> usedPids = new HashSet<>();
    private final NewNamespaces namespaces = new NewNamespaces();
    private final List<ProcessId> servers = new ArrayList<>();
    private final String lastPid;

    /** Takes over the keeper and the agents that already exist. {@code memories} are the pages that have arrived. */
    public NewFamily(EarlyProcesses early, Map<Integer, StagedMemory> memories, JobImage image, JobUser user)
            throws IOException {
        this.image = image;
        sessions = early.sessions();
        this.user = user;
        births = FamilyPlan.of(image.family(), image.firstPid());
        births.forEach(birth -> usedPids.add(birth.process().pid()));
        image.members().forEach(member -> member.settings().threads().forEach(thread -> usedPids.add(thread.tid())));
        image.containers()
                .forEach(container ->
                        container.members().forEach(member -> containersByPid.put(member.pid(), container)));
        lastPid = Integer.toString(NextPids.forNewJob(usedPids));
        agents.putAll(early.keepFor(births));
        keeper = agent(FamilyPlan.KEEPER);
        carried = early.carriedPages(births, memories);
    }

    /** Returns the directory of the node that a job sees as a scratch directory. Its parent belongs to the job too. */
    public static String privateDirectory(String scratchDirectory, String moveId) {
        return scratchDirectory + "/" + ScratchListing.PRIVATE_PREFIX + moveId + "/files";
    }

    /**
     * Mounts the job's own /proc, /dev/pts and scratch directories, before a container copies the mounts. Later mounts
     * of the node also appear in the job.
     */
    public void mount(String moveId, List<String> privateDirectories) {
        keeper.require("separating the job's mounts", Nr.MOUNT, 0, "/", 0, MS_REC | MS_SLAVE);
        keeper.require("mounting /proc", Nr.MOUNT, "proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC);
        if (image.openFiles().stream().anyMatch(file -> file.content() instanceof TerminalEnd)) {
            sessions.mountTerminals();
        }
        privateDirectories.forEach(directory -> mountPrivate(keeper, directory, moveId, user));
    }

    /** Covers a scratch directory with its {@link #privateDirectory}. Under Slurm, the user may own the former. */
    static void mountPrivate(SystemCalls root, String directory, String moveId, JobUser user) {
        String action = "giving the job its own " + directory;
        String path = privateDirectory(directory, moveId);
        try (PinnedFile scratch = PinnedFile.findDirectory(root, directory);
                PinnedFile outer = scratch.createDirectory(FileCalls.name(FileCalls.parent(path)));
                PinnedFile files = outer.createDirectory(FileCalls.name(path)).require(action)) {
            files.changeMode(action, 01777);
            files.mountOn(action, scratch);
            outer.changeOwner(action, user.uid(), user.gid());
        }
    }

    /** Work on a process that has no children yet. */
    interface BeforeChildren {
        void prepare(int pid, Agent agent) throws IOException;
    }

    /**
     * Returns births in the order of their creation. A container can only inherit a group whose number it does not see,
     * so containers come last.
     */
    static List<FamilyPlan.Birth> inOrder(List<FamilyPlan.Birth> births, Set<Integer> inContainers) {
        return births.stream()
                .sorted(Comparator.comparing(
                        birth -> inContainers.contains(birth.process().pid())))
                .toList();
    }

    /** Creates the processes in their sessions and groups, and lets the zombies end. */
    void createProcesses(BeforeChildren work) throws IOException {
        List<FamilyPlan.Birth> ordered = inOrder(births, containersByPid.keySet());
        int outside = ordered.size() - containersByPid.size();
        create(ordered.subList(0, outside), work);
        create(ordered.subList(outside, ordered.size()), work);
        births.stream().map(FamilyPlan.Birth::process).filter(p -> !p.isAlive()).forEach(this::makeZombie);
        // A container with its own pids continues to count where it was.
        image.containers().stream()
                .filter(Container::hasOwnPids)
                .forEach(container -> agent(container.members().getFirst().pid())
                        .write(
                                LAST_PID,
                                Integer.toString(container.members().stream()
                                        .mapToInt(Container.Member::innerPid)
                                        .max()
                                        .orElseThrow())));
        keeper.write(LAST_PID, lastPid);
    }

    private void create(List<FamilyPlan.Birth> part, BeforeChildren work) throws IOException {
        for (FamilyPlan.Birth birth : part) {
            Kinship process = birth.process();
            if (!agents.containsKey(process.pid())) {
                carried.passTo(birth, agent(birth.creator()), () -> create(birth));
                sessions.lead(agent(process.pid()), process);
            } else {
                containerOf(process.pid()).ifPresent(container -> enter(container, process));
            }
            work.prepare(process.pid(), agent(process.pid()));
        }
        List<Kinship> all = part.stream().map(FamilyPlan.Birth::process).toList();
        Set<Integer> groups =
                births.stream().map(birth -> birth.process().group()).collect(Collectors.toSet());
        List<Kinship> followers =
                all.stream().filter(p -> p.session() != p.pid()).toList();
        followers.stream().filter(p -> groups.contains(p.pid())).forEach(p -> joinGroup(p, p.pid()));
        followers.stream()
                .filter(p -> p.group() != 0)
                .sorted(Comparator.comparing(p -> groups.contains(p.pid()))) // a founder leaves its group last
                .forEach(p -> joinGroup(p, p.group()));
    }

    private Agent create(FamilyPlan.Birth birth) {
        Agent child = containerOf(birth.process().pid())
                .map(container -> createIn(container, birth))
                .orElseGet(() -> EarlyProcesses.create(agent(birth.creator()), birth, this::sparePid));
        agents.put(birth.process().pid(), child);
        return child;
    }

    private Optional<Container> containerOf(int pid) {
        return Optional.ofNullable(containersByPid.get(pid));
    }

    /** Returns the number by which a process knows another one; -1 if it does not see that process. */
    private int seenBy(int viewer, int pid) {
        return containerOf(viewer)
                .filter(Container::hasOwnPids)
                .map(container -> container.innerPid(pid).orElse(-1))
                .orElse(pid);
    }

    private void joinGroup(Kinship process, int group) {
        Agent agent = agent(process.pid());
        if (Kernel.call(Nr.GETPGID, agent.localPid()) != agent(group).localPid()) {
            agent.require("joining process group " + group, Nr.SETPGID, 0, seenBy(process.pid(), group));
        }
    }

    private Agent createIn(Container container, FamilyPlan.Birth birth) {
        Kinship process = birth.process();
        Agent parent = agent(process.parent());
        if (container.innerPid(process.parent()).isPresent()) {
            return forkAs(
                    process.pid(),
                    () -> parent.fork(
                            0,
                            container.hasOwnPids() ? seenBy(process.pid(), process.pid()) : 0,
                            process.exitSignal()));
        }
        if (!container.hasOwnPids()) {
            agents.put(process.pid(), EarlyProcesses.create(agent(birth.creator()), birth, this::sparePid));
            enter(container, process);
            return agent(process.pid());
        }
        // The user must own the PID namespace, but the parent is still root. So a sibling creates the process.
        int siblingPid = sparePid();
        Agent first;
        try (Agent sibling = birth.isOrphan()
                ? EarlyProcesses.createOrphan(agent(birth.creator()), siblingPid, sparePid())
                : parent.fork(0, siblingPid, process.exitSignal())) {
            if (process.group() != 0 && containerOf(process.group()).isEmpty()) {
                sibling.require("joining process group " + process.group(), Nr.SETPGID, 0, process.group());
            }
            MemberSettingsCalls.prepare(sibling, image.member(process.pid()).settings());
            long flags = namespaces.enter(sibling, container, user);
            first = forkAs(process.pid(), () -> sibling.fork(CLONE_PARENT | flags, 0, 0));
        }
        parent.require("waitid", Nr.WAITID, P_PID, siblingPid, 0, WEXITED_ALL);
        namespaces.add(keeper, container, process.pid(), user);
        return first;
    }

    /** Moves an agent of root into a container. Only a new process can enter a PID namespace. */
    private void enter(Container container, Kinship process) {
        int pid = process.pid();
        if (container.hasOwnPids()) {
            throw new IllegalStateException("process " + pid + " was created outside of its PID namespace");
        }
        Agent agent = agent(pid);
        if (process.isAlive()) {
            MemberSettingsCalls.prepare(agent, image.member(pid).settings());
        }
        agent.require("creating the namespaces of a container", Nr.UNSHARE, namespaces.enter(agent, container, user));
        namespaces.add(keeper, container, pid, user);
    }

    /** A process of a container may not choose the pid that its child has in the job. */
    private Agent forkAs(int pid, Supplier<Agent> fork) {
        keeper.write(LAST_PID, Integer.toString(pid - 1));
        Agent child = fork.get();
        agents.put(pid, child);
        keeper.require("creating process " + pid, Nr.KILL, pid, 0);
        return child;
    }

    private void makeZombie(Kinship process) {
        Agent zombie = agent(process.pid());
        if (containerOf(process.pid()).isEmpty()) {
            zombie.become(user);
        }
        int pid = seenBy(process.parent(), process.pid());
        int signal = process.zombieStatus() & SIGNAL_BITS;
        if (signal == 0) {
            zombie.endBy(Nr.EXIT, process.zombieStatus() >> Byte.SIZE);
        } else {
            zombie.call(Nr.RT_SIGACTION, signal, struct(ProcessImage.SIGACTION_BYTES), 0, Long.BYTES);
            zombie.call(Nr.RT_SIGPROCMASK, SIG_UNBLOCK, longs(Signals.bit(signal)), 0, Long.BYTES);
            zombie.endBy(Nr.KILL, pid, signal);
        }
        agent(process.parent()).require("waitid", Nr.WAITID, P_PID, pid, 0, WEXITED_ALL | WNOWAIT);
    }

    private int sparePid() {
        int pid = FamilyPlan.KEEPER + 1;
        while (!usedPids.add(pid)) {
            pid++;
        }
        return pid;
    }

    /** Starts an agent of the user, which sees the mounts of a process of the job. With 0, it sees the keeper's. */
    public UserAgent startUserAgent(int modelPid) {
        return new UserAgent(keeper.fork(0, sparePid(), SIGCHLD), user, modelPid);
    }

    NewSessions sessions() {
        return sessions;
    }

    /** Gives the processes their relations to their terminals. Must follow the files. */
    void completeSessions() {
        births.stream()
                .map(FamilyPlan.Birth::process)
                .filter(Kinship::isAlive)
                .forEach(process -> sessions.complete(agent(process.pid()), process));
    }

    /** Returns the agent for a process, with the rights of the user. */
    Agent prepare(JobImage.Member member) {
        Agent agent = agent(member.pid());
        MemberSettingsCalls.prepare(agent, member.settings());
        if (containerOf(member.pid()).isEmpty()) {
            MemberSettingsCalls.become(agent, user);
        }
        return agent;
    }

    /**
     * Creates an agent of the user below a starter. As under Apptainer, signals to the job's process group spare it.
     */
    Agent startServer(JobImage.Starter starter) {
        int pid = sparePid();
        agents.put(pid, agent(starter.pid()).fork(0, pid, SIGCHLD));
        servers.add(ProcessId.of(agent(pid).localPid()));
        agent(pid).require("setpgid", Nr.SETPGID, 0, 0);
        return prepareHelper(pid, starter.settings());
    }

    /** Returns the agent for a starter or a server, with the rights of the user. */
    Agent prepareHelper(int pid, HelperSettings settings) {
        Agent agent = agent(pid);
        settings.applyTo(agent);
        agent.become(user);
        agent.require("PR_SET_NO_NEW_PRIVS", Nr.PRCTL, PR_SET_NO_NEW_PRIVS, 1);
        return agent;
    }

    /** Creates threads of a process. In a container without own pids, only the keeper may choose their ids. */
    void createThreads(int pid, TracedProcess process, List<Integer> tids) {
        Optional<Container> container = containerOf(pid);
        if (container.isEmpty() || tids.isEmpty()) {
            ThreadRebuild.create(process, tids);
            return;
        }
        synchronized (this) { // each thread of a container gets the next free id of the job
            if (container.get().hasOwnPids()) {
                ThreadRebuild.create(process, tids);
                return;
            }
            try (ServerPause _ = new ServerPause(servers)) {
                for (int tid : tids) {
                    keeper.write(LAST_PID, Integer.toString(tid - 1));
                    ThreadRebuild.createWithNextId(process, tid);
                }
                keeper.write(LAST_PID, lastPid);
            }
        }
    }

    /** Returns the agent with a pid of the job. */
    public Agent agent(int pid) {
        return Objects.requireNonNull(agents.get(pid), "the image names an unknown process");
    }

    /** Lets the keeper and the parent of the first process outlive the runtime. One of them stores the job's status. */
    public void keep(int statusFile, OptionalInt deadlineFile) {
        for (FamilyPlan.Birth birth : births) {
            if (birth.process().pid() == image.firstPid() && birth.process().parent() != FamilyPlan.KEEPER) {
                Agent parent = agent(birth.process().parent());
                parent.become(user);
                parent.keep(image.firstPid(), statusFile, deadlineFile);
            }
        }
        keeper.keep(image.firstPid(), statusFile, deadlineFile);
    }

    @Override
    public void close() {
        agents.values().forEach(Agent::close);
        sessions.close();
    }
}
