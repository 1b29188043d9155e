package org.fulcrum.runtime.jobmanager;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.job.NodeNeed;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.fulcrum.runtime.member.membership.Visibility;
import org.fulcrum.runtime.reboot.Emptying;
import org.fulcrum.runtime.reboot.RebootJobs;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the questions of a rolling reboot about the jobs of this node. Thread-safe. */
record JobsForReboot(
        String self, DrainRequests drain, StoredJobs stored, IntFunction<String> userNames, Duration downtime)
        implements RebootJobs {
    private static final Logger LOG = LoggerFactory.getLogger(JobsForReboot.class);
    private static final Duration ALLOCATIONS_AGE = Duration.ofSeconds(30);

    private List<Job> running() {
        return drain.check().registry().running();
    }

    @Override
    public Emptying emptying() {
        JobDrainState state = drain.state();
        List<String> unmanaged = state.ordered() && state.needs().isEmpty() ? drain.unmanaged(userNames) : List.of();
        return new Emptying(
                state.ordered(),
                state.needDetails(),
                Stream.concat(
                                state.warnings().stream(),
                                unmanaged.stream().map(line -> "Fulcrum does not manage " + line))
                        .toList());
    }

    @Override
    public List<NodeNeed> blockers(boolean hibernates) throws IOException {
        SwitchOffCheck check = drain.check();
        List<NodeNeed> found = new ArrayList<>(check.lastingNeeds());
        found.removeIf(need -> need.underWay() || need.subject().isEmpty());
        found.addAll(without(found, allocationsWithoutScript()));
        return found.isEmpty()
                ? check.drain().firstStayingJob(hibernates, downtime).stream().toList()
                : found;
    }

    private List<NodeNeed> allocationsWithoutScript() throws IOException {
        SwitchOffCheck check = drain.check();
        return check.slurm().allocationsWithoutScript(running(), check::hasLeft, userNames);
    }

    /** Returns the allocations that only Slurm's controller knows, as far as it answers. */
    List<NodeNeed> allocationsBesides(List<NodeNeed> known) {
        try {
            return without(known, allocationsWithoutScript());
        } catch (IOException e) {
            return List.of(new NodeNeed(NodeNeed.Kind.JOB, "", "Slurm may have further jobs here: " + e.getMessage()));
        }
    }

    private static List<NodeNeed> without(List<NodeNeed> known, List<NodeNeed> found) {
        return found.stream()
                .filter(need ->
                        known.stream().noneMatch(other -> other.subject().equals(need.subject())))
                .toList();
    }

    @Override
    public Map<String, Long> endSecondsBySubject() {
        Map<String, Long> ends = new HashMap<>();
        try {
            for (SlurmJob job : drain.check().slurm().allocations(ALLOCATIONS_AGE)) {
                if (job.isRunning() && job.times().endSeconds() != 0) {
                    ends.put(Job.SLURM_PREFIX + job.id(), job.times().endSeconds());
                }
            }
        } catch (IOException e) {
            LOG.debug("the time limits are unknown", e);
        }
        running()
                .forEach(job -> Optional.ofNullable(ends.get(Job.SLURM_PREFIX + job.slurmId()))
                        .ifPresent(end -> ends.put(job.id(), end)));
        return ends;
    }

    @Override
    public List<String> partners() {
        return running().stream()
                .filter(Job::hasPeers)
                .flatMap(job -> drain.check().moves().parts().homesOf(job).stream())
                .filter(node -> !node.equals(self))
                .distinct()
                .sorted()
                .toList();
    }

    /** The list of jobs survives the reboot. A job that a person has stored does not resume automatically. */
    @Override
    public List<NodeNeed> storedSince(long epochMillis) throws OperatorException {
        List<NodeNeed> needs = new ArrayList<>();
        for (JobEntry entry : drain.check().registry().entries()) {
            boolean wasStored =
                    entry.stage() == JobEntry.Stage.LEFT && entry.successor().equals(Job.STORAGE);
            boolean mayLackParts =
                    entry.isRunning() && entry.job().isOfSlurm() && entry.job().hasPeers();
            if ((wasStored || mayLackParts) && entry.changedMillis() >= epochMillis) {
                storedPart(entry.job()).ifPresent(needs::add);
            }
        }
        return needs;
    }

    /** All parts of a Slurm job are stored together, and resume one after the other. */
    private Optional<NodeNeed> storedPart(Job job) throws OperatorException {
        List<String> ids = job.isOfSlurm() && job.hasPeers()
                ? IntStream.range(0, job.parts().size()).mapToObj(job::idOfPart).toList()
                : List.of(job.id());
        for (String id : ids) {
            for (JobRow row : stored.rows(id, new Visibility(Caller.runtimeOf(self), true))) {
                JobRow.Stored image = row.stored();
                if (image != null && image.automatic() && row.epoch() <= job.epoch() + 1) {
                    String text = row.detail().isEmpty() ? "no node has room for it yet" : row.detail();
                    return Optional.of(new NodeNeed(
                            NodeNeed.Kind.JOB,
                            job.id(),
                            text,
                            !image.resumingOn().isEmpty(),
                            job.label()));
                }
            }
        }
        return Optional.empty();
    }
}
