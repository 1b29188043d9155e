package org.fulcrum.runtime.job.family;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWIPC;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNS;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWPID;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWTIME;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWUSER;
import static org.fulcrum.runtime.abi.ProcessFlags.P_PID;
import static org.fulcrum.runtime.abi.ProcessFlags.WEXITED_ALL;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.memory.StagedMemory;
import org.fulcrum.runtime.linux.proc.ProcessMemoryFile;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.platform.PageRun;

/** The keeper of a new job, and the agents that exist before the job is frozen. {@code NewFamily} takes them over. */
public final class EarlyProcesses implements AutoCloseable {
    private static final long SECOND_NANOS = 1_000_000_000;

    private final EarlyFamily family;
    private final NewSessions sessions;
    private final Map<Integer, Agent> agents = new HashMap<>();

    /** Restricts a keeper before it has children. */
    public interface Confinement {
        void apply(Agent keeper) throws IOException;
    }

    /** Makes an agent of root create the keeper, whose clocks continue from the given values, and then the others. */
    public EarlyProcesses(Agent root, EarlyFamily family, Clocks.Reading clocks, Confinement confinement)
            throws IOException {
        this.family = family;
        enterTimeNamespace(root, Clocks.offsetsFor(clocks));
        agents.put(FamilyPlan.KEEPER, root.fork(CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWIPC, 0, SIGCHLD));
        sessions = new NewSessions(agent(FamilyPlan.KEEPER));
        Set<Integer> used = family.pids();
        int sparePid = IntStream.iterate(FamilyPlan.KEEPER + 1, pid -> pid + 1)
                .filter(pid -> !used.contains(pid))
                .findFirst()
                .orElseThrow();
        try {
            confinement.apply(agent(FamilyPlan.KEEPER));
            for (FamilyPlan.Birth birth : family.births()) {
                Agent child = create(agent(birth.creator()), birth, () -> sparePid);
                agents.put(birth.process().pid(), child);
                sessions.lead(child, birth.process());
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** As for a body, the namespace belongs to a new user namespace. So a node in a container needs no CAP_SYS_TIME. */
    private static void enterTimeNamespace(Agent root, Clocks.Reading offsets) {
        String action = "creating a time namespace";
        try (Agent creator = root.fork(CLONE_NEWUSER, 0, SIGCHLD);
                DescriptorPool pool = new DescriptorPool()) {
            creator.require(action, Nr.UNSHARE, CLONE_NEWTIME);
            creator.write(
                    "/proc/self/timens_offsets",
                    offsetLine("monotonic", offsets.monotonic()) + offsetLine("boottime", offsets.boot()));
            int namespace = pool.add(
                    creator.take(creator.require(action, Nr.OPEN, "/proc/self/ns/time_for_children", O_RDONLY)));
            root.require(action, Nr.SETNS, root.give(namespace), CLONE_NEWTIME);
        }
    }

    private static String offsetLine(String clock, long nanos) {
        return clock + " " + Math.floorDiv(nanos, SECOND_NANOS) + " " + Math.floorMod(nanos, SECOND_NANOS) + "\n";
    }

    /** Creates the agent of a process outside of containers. An orphan needs a free pid for a moment. */
    public static Agent create(Agent creator, FamilyPlan.Birth birth, IntSupplier sparePid) {
        return birth.isOrphan()
                ? createOrphan(creator, birth.process().pid(), sparePid.getAsInt())
                : creator.fork(0, birth.process().pid(), birth.process().exitSignal());
    }

    public static Agent createOrphan(Agent sessionLeader, int pid, int parentPid) {
        Agent orphan;
        try (Agent parent = sessionLeader.fork(0, parentPid, SIGCHLD)) {
            orphan = parent.fork(0, pid, SIGCHLD);
        }
        sessionLeader.require("waitid", Nr.WAITID, P_PID, parentPid, 0, WEXITED_ALL);
        return orphan;
    }

    /** Returns the sessions, which also know the terminals. */
    public NewSessions sessions() {
        return sessions;
    }

    private Agent agent(int pid) {
        return Objects.requireNonNull(agents.get(pid), "the new job lacks a process");
    }

    /** Returns the pid of the keeper on this node. */
    public int keeperPid() {
        return agent(FamilyPlan.KEEPER).localPid();
    }

    /** Returns the pid on this node of the agent that receives the pages of a process. */
    public int localPid(int pid) {
        return agent(family.holderOf(pid)).localPid();
    }

    /** Returns the pids of all agents on this node. */
    public List<Integer> localPids() {
        return agents.values().stream().map(Agent::localPid).toList();
    }

    /** Makes an agent receive the pages of a process that still runs. */
    public StagedMemory stage(int pid) throws IOException {
        return stage(agent(family.holderOf(pid)), family.rangeOf(pid));
    }

    /** Makes any agent of the job receive pages for itself. */
    public StagedMemory stage(Agent agent) throws IOException {
        return stage(agent, family.ownRange());
    }

    private static StagedMemory stage(Agent agent, PageRun range) throws IOException {
        return new StagedMemory(agent.localPid(), callsOf(agent), new ProcessMemoryFile(agent.localPid()), range);
    }

    static StagedMemory.Calls callsOf(Agent agent) {
        return (nr, arguments) ->
                agent.call(nr, Arrays.stream(arguments).boxed().toArray());
    }

    /** Returns the means to pass the pages of containers on. Must follow {@link #keepFor}. */
    public CarriedPages carriedPages(List<FamilyPlan.Birth> births, Map<Integer, StagedMemory> memories) {
        return new CarriedPages(family, births, Map.copyOf(agents), memories);
    }

    /** Ends the agents that a frozen job does not need. Returns the others by their pids, including the keeper. */
    public Map<Integer, Agent> keepFor(List<FamilyPlan.Birth> births) throws IOException {
        if (!family.fits(births)) {
            throw new IOException("the processes of the job do not fit those that have received their memory");
        }
        for (Kinship ended : family.endedIn(births)) {
            agent(ended.pid()).close();
            agents.remove(ended.pid());
            agent(ended.parent()).require("waitid", Nr.WAITID, P_PID, ended.pid(), 0, WEXITED_ALL);
        }
        return Map.copyOf(agents);
    }

    @Override
    public void close() {
        agents.values().forEach(Agent::close);
        sessions.close();
    }
}
