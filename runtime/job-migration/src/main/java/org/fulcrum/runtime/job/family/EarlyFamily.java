package org.fulcrum.runtime.job.family;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.platform.MemoryArea;
import org.fulcrum.runtime.platform.PageRun;

/**
 * The processes of a job that the new home creates while the job still runs: those whose memory is copied in rounds,
 * and all that are needed to create them. A process cannot get another parent later.
 *
 * <p>The processes of some containers can only be created from the frozen job. So their nearest ancestor outside of the
 * container receives their pages, and they inherit these.
 *
 * @param births the creations, in their order
 */
public record EarlyFamily(List<FamilyPlan.Birth> births, List<Carried> carried) {
    /** Only the keeper exists early. */
    public static final EarlyFamily NONE = new EarlyFamily(List.of(), List.of());

    /** A process whose pages wait in its ancestor {@code carrier}. */
    public record Carried(int pid, int carrier) {}

    /** Selects the births and the carriers that some processes need. */
    public static EarlyFamily of(List<FamilyPlan.Birth> all, Set<Integer> pids, Set<Integer> inContainers) {
        Map<Integer, FamilyPlan.Birth> byPid = byPid(all);
        List<Carried> carried = pids.stream()
                .filter(inContainers::contains)
                .sorted()
                .map(pid -> new Carried(pid, nearest(byPid, pid, ancestor -> !inContainers.contains(ancestor))))
                .toList();
        Set<Integer> needed = new HashSet<>(pids);
        needed.removeAll(inContainers);
        carried.forEach(process -> needed.add(process.carrier));
        for (FamilyPlan.Birth birth : all.reversed()) {
            if (needed.contains(birth.process().pid())) {
                needed.add(birth.creator());
            }
        }
        return new EarlyFamily(
                all.stream()
                        .filter(birth -> needed.contains(birth.process().pid()))
                        .toList(),
                carried);
    }

    /** Returns the first wanted one among a process and its creators, or else the keeper. */
    static int nearest(Map<Integer, FamilyPlan.Birth> births, int pid, IntPredicate isWanted) {
        FamilyPlan.Birth birth = births.get(pid);
        return birth == null || isWanted.test(pid) ? pid : nearest(births, birth.creator(), isWanted);
    }

    /** Returns the process that receives the pages of a process. */
    int holderOf(int pid) {
        return carried.stream()
                .filter(process -> process.pid == pid)
                .mapToInt(Carried::carrier)
                .findFirst()
                .orElse(pid);
    }

    /** Returns the addresses for the pages that a process receives for itself. */
    PageRun ownRange() {
        PageRun all = MemoryArea.STAGING;
        return carried.isEmpty() ? all : new PageRun(all.start(), all.start() + all.length() / 2);
    }

    /** Returns the addresses for the pages of a process. Each carried process has its own ones. */
    PageRun rangeOf(int pid) {
        int index = carried.stream().map(Carried::pid).toList().indexOf(pid);
        if (index < 0) {
            return ownRange();
        }
        long bytes = Long.highestOneBit(ownRange().length() / carried.size());
        long start = ownRange().end() + index * bytes;
        return new PageRun(start, start + bytes);
    }

    /** Returns the pids of the processes that can receive pages. */
    public Set<Integer> stagedPids() {
        return Stream.concat(pids().stream(), carried.stream().map(Carried::pid))
                .collect(Collectors.toSet());
    }

    /** Returns the pids of the processes. */
    public Set<Integer> pids() {
        return births.stream().map(birth -> birth.process().pid()).collect(Collectors.toSet());
    }

    /**
     * Returns whether the frozen job can be built on these processes. Each must have kept its place, or have
     * disappeared. Process groups can still change.
     */
    public boolean fits(List<FamilyPlan.Birth> frozen) {
        Map<Integer, FamilyPlan.Birth> byPid = byPid(frozen);
        Set<Integer> pids = pids();
        return births.stream()
                        .allMatch(early -> hasSamePlace(
                                early, byPid.getOrDefault(early.process().pid(), early)))
                && carried.stream()
                        .filter(process -> byPid.containsKey(process.pid))
                        .allMatch(process -> nearest(byPid, process.pid, pids::contains) == process.carrier);
    }

    private static boolean hasSamePlace(FamilyPlan.Birth early, FamilyPlan.Birth frozen) {
        Kinship before = early.process();
        Kinship now = frozen.process();
        return frozen.creator() == early.creator()
                && now.parent() == before.parent()
                && now.session() == before.session()
                && now.terminal() == before.terminal()
                && now.exitSignal() == before.exitSignal();
    }

    /** Returns the processes that the frozen job no longer has, children first. */
    public List<Kinship> endedIn(List<FamilyPlan.Birth> frozen) {
        Map<Integer, FamilyPlan.Birth> byPid = byPid(frozen);
        return births.reversed().stream()
                .map(FamilyPlan.Birth::process)
                .filter(process -> !byPid.containsKey(process.pid()))
                .toList();
    }

    static Map<Integer, FamilyPlan.Birth> byPid(List<FamilyPlan.Birth> births) {
        return births.stream().collect(Collectors.toMap(birth -> birth.process().pid(), birth -> birth));
    }
}
