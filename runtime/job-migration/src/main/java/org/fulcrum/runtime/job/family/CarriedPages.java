package org.fulcrum.runtime.job.family;

import static org.fulcrum.runtime.abi.MapFlags.MADV_DOFORK;
import static org.fulcrum.runtime.abi.MapFlags.MADV_DONTFORK;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.memory.StagedMemory;
import org.fulcrum.runtime.linux.proc.ProcessMemoryFile;
import org.fulcrum.runtime.platform.PageRun;

/**
 * Passes pages from their carriers to the processes of containers, while these are created. A fork copies page tables,
 * so each child gets only the pages of its own descendants. Used by one thread.
 */
public final class CarriedPages {
    private final EarlyFamily family;
    private final Map<Integer, FamilyPlan.Birth> births;
    private final Map<Integer, StagedMemory> memories;

    /** For each process that still lacks its pages, the ancestor that has them now. */
    private final Map<Integer, Integer> holders = new HashMap<>();

    /** Frees the pages of the processes that have ended. */
    CarriedPages(
            EarlyFamily family,
            List<FamilyPlan.Birth> frozen,
            Map<Integer, Agent> agents,
            Map<Integer, StagedMemory> memories) {
        this.family = family;
        this.memories = memories;
        births = EarlyFamily.byPid(frozen);
        for (EarlyFamily.Carried process : family.carried()) {
            Agent carrier = agents.get(process.carrier());
            if (births.containsKey(process.pid())) {
                holders.put(process.pid(), process.carrier());
            } else if (carrier != null) {
                free(carrier, process.pid());
            }
        }
    }

    /** Runs the creation of a process by its creator. */
    public void passTo(FamilyPlan.Birth birth, Agent creator, Supplier<Agent> creation) throws IOException {
        int child = birth.process().pid();
        List<Integer> passing = holders.entrySet().stream()
                .filter(holder -> holder.getValue() == birth.creator())
                .map(Map.Entry::getKey)
                .filter(pid -> EarlyFamily.nearest(births, pid, ancestor -> ancestor == child) == child)
                .toList();
        passing.forEach(pid -> advise(creator, pid, MADV_DOFORK));
        Agent created = creation.get();
        for (int pid : passing) {
            advise(created, pid, MADV_DONTFORK);
            free(creator, pid);
            holders.put(pid, child);
        }
        StagedMemory memory = holders.remove(child) == null ? null : memories.get(child);
        if (memory != null) {
            memory.continueIn(EarlyProcesses.callsOf(created), new ProcessMemoryFile(created.localPid()));
        }
    }

    /** The call reports the gaps in the range as an error. */
    private void advise(Agent holder, int pid, int advice) {
        PageRun range = family.rangeOf(pid);
        holder.call(Nr.MADVISE, range.start(), range.length(), advice);
    }

    private void free(Agent holder, int pid) {
        PageRun range = family.rangeOf(pid);
        holder.require("freeing the pages of process " + pid, Nr.MUNMAP, range.start(), range.length());
    }
}
