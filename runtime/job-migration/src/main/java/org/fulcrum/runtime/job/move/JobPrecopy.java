package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.container.ApptainerProcesses;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.examination.JobInventory;
import org.fulcrum.runtime.job.family.EarlyFamily;
import org.fulcrum.runtime.job.family.FamilyPlan;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.pages.PageSelection;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.move.rules.Preflight;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.precopy.Precopy;
import org.fulcrum.runtime.precopy.ProcessAtHome;
import org.fulcrum.runtime.precopy.RunningProcess;
import org.fulcrum.runtime.precopy.SharedMemory;
import org.fulcrum.runtime.wire.Frames;

/** The rounds of a job's move, at its old home. Used by one thread. */
final class JobPrecopy implements AutoCloseable {
    private final JobContext context;
    private final JobLink link;
    private final Precopy precopy;
    private final SharedCopies shared;
    private final ScratchCopies scratch;
    private Optional<EarlyFamily> early = Optional.empty();

    JobPrecopy(JobContext context, Job job, JobLink link) {
        precopy = new Precopy(() -> context.home().members(job));
        this.context = context;
        this.link = link;
        shared = new SharedCopies(link);
        scratch = new ScratchCopies(link);
    }

    /** Copies the memory of the job's large processes, and its large files, while the job runs. */
    void run(JobPreflight preflight, Handover handover, MoveProgress progress) throws IOException {
        Job job = handover.record().job();
        Map<Integer, RunningProcess> processes = largeProcesses(context, preflight, handover, progress.timing());
        if (processes.isEmpty() && !Precopy.isWorthRounds(preflight.largeFileBytes(), progress.timing())) {
            return;
        }
        context.increments().drop(handover.record().copy().keeper());
        List<SharedMemory> files = new ArrayList<>();
        Examination found = preflight.examineRunning(context.home().members(job));
        try {
            files.addAll(shared.open(found, preflight.agent()));
            files.addAll(scratch.open(found, preflight.agent()));
            early = plan(found.inventory())
                    .map(births -> EarlyFamily.of(
                            births, processes.keySet(), found.inventory().latePids()));
        } finally {
            preflight.release(found);
        }
        if (early.isPresent()) {
            processes.keySet().retainAll(early.get().stagedPids());
            String token = link.ask(
                            new JobMessage.Stage(early.get(), Clocks.of(job.firstPid())), JobMessage.Begun.class)
                    .pagesToken();
            InetSocketAddress port = context.streamPort(handover.record().peer());
            progress.continues(precopy.run(
                    processes,
                    files,
                    () -> context.moves()
                            .server()
                            .client()
                            .open(port.getHostString(), port.getPort(), token, Frames.PURPOSE_PRECOPY),
                    progress.timing(),
                    progress));
        }
    }

    /** Returns the processes whose memory is worth rounds, by their pids in the job, parents first. */
    static Map<Integer, RunningProcess> largeProcesses(
            JobContext context, JobPreflight preflight, Handover handover, MoveTiming timing) {
        Job job = handover.record().job();
        List<Integer> large = Precopy.candidates(
                context.home().members(job).stream()
                        .filter(pid -> !ApptainerProcesses.isHelper(pid)
                                && !preflight.heirs().contains(pid))
                        .toList(),
                timing);
        UnaryOperator<RunningProcess> guarded = JobProtection.stopsOf(context, job);
        Map<Integer, RunningProcess> processes = new LinkedHashMap<>();
        for (int pid : ProcFs.parentsFirst(Set.copyOf(large))) {
            processes.put(
                    PidNamespace.idSeenBy(job.firstPid(), pid),
                    guarded.apply(new ProcessAtHome(
                            pid,
                            handover.copy().recordOf(ProcessId.of(pid)),
                            () -> Preflight.stopBlocker(pid).map(Reason::text))));
        }
        return processes;
    }

    /** A running job may change while it is examined, so that its processes form no valid family. */
    private static Optional<List<FamilyPlan.Birth>> plan(JobInventory inventory) {
        try {
            return Optional.of(FamilyPlan.of(
                    inventory.family(), inventory.pidInJob(inventory.scope().firstPid())));
        } catch (IllegalArgumentException changing) {
            return Optional.empty();
        }
    }

    /** Returns the processes that the new home has already, if the frozen job can use them and their memory. */
    Optional<EarlyFamily> usableFor(JobInventory inventory) {
        return early.filter(family -> plan(inventory).filter(family::fits).isPresent())
                .filter(family -> Collections.disjoint(family.pids(), inventory.latePids()));
    }

    /** Returns the search for the pages of a frozen process, by its pid in the job. */
    PageSelection.Selector selectorOf(int pid) {
        return precopy.selectorOf(pid);
    }

    SharedCopies shared() {
        return shared;
    }

    ScratchCopies scratch() {
        return scratch;
    }

    @Override
    public void close() {
        precopy.close();
        shared.close();
        scratch.close();
    }
}
