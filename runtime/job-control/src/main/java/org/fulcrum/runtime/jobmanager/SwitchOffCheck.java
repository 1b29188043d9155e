package org.fulcrum.runtime.jobmanager;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.move.Engine;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.runtime.slurm.requeue.SlurmNeeds;

/**
 * Finds everything that would notice if this machine was switched off. The machine is safe to switch off if this class
 * finds nothing. The command line and the console only show its result. Thread-safe.
 */
record SwitchOffCheck(
        JobRegistry registry, JobMoves moves, JobDrain drain, Engine engine, CallerTies callers, SlurmNeeds slurm) {
    /** Lower user ids belong to services (login.defs(5)). */
    private static final int FIRST_USER_ID = 1000;

    /**
     * Returns the jobs and processes that need this node, without the guests.
     *
     * @param areLeaving whether a drain of the jobs is ordered
     */
    List<NodeNeed> needs(boolean areLeaving) {
        List<NodeNeed> needs = new ArrayList<>(withShownIds(drain.needs(areLeaving)));
        needs.addAll(lastingNeeds());
        slurm.ofOpenNode(areLeaving).ifPresent(needs::add);
        return needs;
    }

    /** The registry also knows the jobs that have left. Only its move knows a job that is arriving. */
    private List<NodeNeed> withShownIds(Collection<NodeNeed> needs) {
        Map<String, Job> moving = new HashMap<>();
        moves.openMoves().forEach(move -> moving.put(move.job().id(), move.job()));
        return needs.stream()
                .map(need -> Optional.ofNullable(moving.get(need.subject()))
                        .or(() -> registry.entry(need.subject()).map(JobEntry::job))
                        .map(job -> need.shownAs(job.label()))
                        .orElse(need))
                .toList();
    }

    /** Returns the needs that no move of a drain ends. */
    List<NodeNeed> lastingNeeds() {
        return Stream.concat(withShownIds(callers.needs()).stream(), processesWithoutJob().stream())
                .toList();
    }

    /** Returns the needs that remain if {@code --nohup} also frees all jobs from their callers. */
    List<NodeNeed> processesWithoutJob() {
        List<NodeNeed> needs = new ArrayList<>(slurm.others(registry.running(), this::hasLeft));
        List<ProcessStatus> managed = engine.homeProcesses();
        Set<Integer> members = allMembers();
        for (ProcessStatus process : managed) {
            int pid = process.key().pid();
            if (!members.contains(pid) && process.residency() != Residency.LOST && isOrdinary(pid)) {
                String place = process.node().equals(process.key().home())
                        ? ""
                        : "runs on " + process.node() + " with its deputy here, and ";
                needs.add(new NodeNeed(
                        NodeNeed.Kind.PROCESS,
                        process.key().toString(),
                        place + "belongs to no job; run `fulcrum adopt --job " + pid + "`"));
            }
        }
        return needs;
    }

    boolean hasLeft(String slurmId) {
        return registry.entries().stream()
                .anyMatch(entry -> entry.stage() == JobEntry.Stage.LEFT
                        && entry.job().slurmId().equals(slurmId));
    }

    /** Returns one need per guest. */
    List<NodeNeed> guests(NodeAvailability availability) {
        List<NodeNeed> needs = new ArrayList<>(Collections.nCopies(
                engine.arrivingGuests(), new NodeNeed(NodeNeed.Kind.GUEST, "", "a guest is still arriving", true)));
        engine.guests().forEach(guest -> {
            String key = guest.key().toString();
            needs.add(availability
                    .obstacleOf(guest.key())
                    .map(text -> new NodeNeed(NodeNeed.Kind.GUEST, key, text))
                    .orElse(NodeNeed.waiting(NodeNeed.Kind.GUEST, key)));
        });
        return needs;
    }

    /** Returns one line per process of a user that Fulcrum does not manage. */
    List<String> unmanaged(IntFunction<String> userNames) {
        List<Integer> pids =
                ProcessHandle.allProcesses().map(process -> (int) process.pid()).toList();
        Set<Integer> known = allMembers();
        known.addAll(
                JobMembers.withDescendants(List.of((int) ProcessHandle.current().pid())));
        registry.running().stream()
                .filter(job -> job.keeperPid() != 0)
                .forEach(job -> known.addAll(JobMembers.withDescendants(List.of(job.keeperPid()))));
        engine.homeProcesses().forEach(process -> known.add(process.key().pid()));
        known.addAll(callers.connections().processes());
        known.addAll(slurm.processes());
        engine.guests().forEach(guest -> known.add(guest.localPid()));
        List<String> lines = new ArrayList<>();
        for (int pid : pids) {
            int uid = ProcFs.status(pid, "Uid")
                    .map(ids -> Integer.parseUnsignedInt(ids.split("\\s+", 2)[0]))
                    .orElse(0);
            if (uid >= FIRST_USER_ID && !known.contains(pid) && isOrdinary(pid)) {
                lines.add("process " + pid + " of " + userNames.apply(uid) + ": "
                        + ProcFs.status(pid, "Name").orElse(""));
            }
        }
        return lines;
    }

    private boolean isOrdinary(int pid) {
        return !moves.owns(pid)
                && ProcFs.startTime(pid)
                        .filter(start -> ProcFs.isAlive(pid, start))
                        .isPresent();
    }

    private Set<Integer> allMembers() {
        return registry.members(registry.running()).values().stream()
                .flatMap(Set::stream)
                .collect(Collectors.toCollection(HashSet::new));
    }
}
