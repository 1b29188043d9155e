package org.fulcrum.runtime.job.family;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The order in which processes must be created, so that they get their parents, sessions and groups. A process inherits
 * its session. Placeholders take the numbers of processes that do not belong to the job. Of the parents outside the
 * job, only that of the first process gets one; other orphans become children of the keeper.
 */
public final class FamilyPlan {
    /** Pid of the keeper. */
    public static final int KEEPER = 1;

    private final Map<Integer, Kinship> processes = new LinkedHashMap<>();
    private final Map<Integer, Birth> births = new LinkedHashMap<>();

    /**
     * The creation of a process.
     *
     * @param creator the parent; for an orphan, the leader of its session
     */
    public record Birth(Kinship process, int creator) {
        /** Returns whether a child of the creator must create the process, and then end. */
        public boolean isOrphan() {
            return creator != process.parent();
        }
    }

    private FamilyPlan() {}

    /**
     * Returns the births of a job's processes and of the placeholders.
     *
     * @throws IllegalArgumentException if no order gives a process its session
     */
    public static List<Birth> of(List<Kinship> family, int firstPid) {
        FamilyPlan plan = new FamilyPlan();
        Set<Integer> members = family.stream().map(Kinship::pid).collect(Collectors.toSet());
        for (Kinship p : family) {
            int parent = members.contains(p.parent()) || p.pid() == firstPid ? Math.max(KEEPER, p.parent()) : KEEPER;
            plan.processes.put(
                    p.pid(),
                    new Kinship(
                            p.pid(),
                            parent,
                            inside(p.group()),
                            inside(p.session()),
                            p.exitSignal(),
                            p.zombieStatus(),
                            p.terminal(),
                            p.isInForeground()));
        }
        List<Kinship> own = List.copyOf(plan.processes.values());
        own.forEach(p -> plan.addPlaceholder(p.session(), p.session(), p.session()));
        own.forEach(p -> plan.addPlaceholder(p.group(), p.group(), p.session()));
        own.forEach(p -> plan.addPlaceholder(p.parent(), 0, p.session() == p.pid() ? 0 : p.session()));
        plan.processes.keySet().forEach(pid -> plan.create(pid, 0));
        return List.copyOf(plan.births.values());
    }

    /** The keeper's own session and group lie outside its namespace. */
    private static int inside(int number) {
        return number == KEEPER ? 0 : number;
    }

    private void addPlaceholder(int pid, int group, int session) {
        if (pid > KEEPER) {
            processes.putIfAbsent(pid, new Kinship(pid, KEEPER, group, session, SIGCHLD, Kinship.ALIVE));
        }
    }

    private void create(int pid, int depth) {
        Kinship process = processes.get(pid);
        if (process == null || births.containsKey(pid)) {
            return;
        }
        Kinship parent = processes.get(process.parent());
        boolean inherits = process.session() == pid || process.session() == (parent == null ? 0 : parent.session());
        if (!inherits && parent != null || depth > processes.size()) {
            throw new IllegalArgumentException(
                    "process " + pid + " is in another session than its parent, and does not lead it");
        }
        int creator = inherits ? process.parent() : process.session();
        create(creator, depth + 1);
        births.put(pid, new Birth(process, creator));
    }
}
