package org.fulcrum.runtime.lifecycle.simulation;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.lifecycle.JobOperation;
import org.fulcrum.runtime.lifecycle.JobStatus;
import org.fulcrum.runtime.lifecycle.ports.JobProcesses;
import org.fulcrum.runtime.lifecycle.ports.PartPlace;
import org.fulcrum.runtime.lifecycle.ports.SiteNodes;
import org.fulcrum.runtime.platform.NodeReading;
import org.fulcrum.runtime.security.Caller;

/** The other nodes, as one daemon sees them. A node that has died still counts as present for 3 s. */
record VirtualSite(VirtualMachine self, VirtualProcess process) implements SiteNodes {
    static final long TIMEOUT_MILLIS = 5_000;
    private static final long SILENT_MILLIS = 3_000;

    boolean reaches(VirtualMachine other) {
        return other == self || self.isLinked() && other.answers();
    }

    boolean isPresent(VirtualMachine other) {
        return reaches(other) || process.millis() - (other.answers() ? self : other).silentSince < SILENT_MILLIS;
    }

    private Stream<VirtualMachine> machines() {
        return self.cluster.machines.stream();
    }

    /** Sends a request. A cut link can lose the request or its answer. */
    <T> CompletableFuture<T> send(String node, VirtualDaemon.Call<T> call) {
        VirtualMachine other = self.cluster.machine(node);
        self.cluster.nodeRequests++;
        CompletableFuture<T> answer = new CompletableFuture<>();
        process.fork(() -> {
            try {
                travel(other);
                T result = Answers.await(other.daemon().orElseThrow().call(call));
                travel(other);
                answer.complete(result);
            } catch (OperatorException e) {
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }

    private void travel(VirtualMachine other) throws OperatorException {
        process.sleep(self.cluster.between(1, 20));
        if (!reaches(other)) {
            process.sleep(TIMEOUT_MILLIS);
            throw VirtualDaemon.unreachable(other);
        }
    }

    /** Asks all nodes, and returns those that answer and know a job. */
    private Stream<VirtualMachine> survey(String jobId, boolean skipsSilentNodes) {
        self.cluster.nodeRequests += self.cluster.machines.size();
        process.sleep(
                machines().allMatch(other -> reaches(other) || skipsSilentNodes && !isPresent(other))
                        ? 10
                        : TIMEOUT_MILLIS);
        return machines().filter(other -> reaches(other) && other.jobList.containsKey(jobId));
    }

    private static VirtualRegistry.Entry entry(VirtualMachine machine, String jobId) {
        return Objects.requireNonNull(machine.jobList.get(jobId));
    }

    @Override
    public boolean contains(String node) {
        return machines().anyMatch(machine -> machine.name.equals(node));
    }

    @Override
    public List<Candidate> openNodes() {
        return machines()
                .filter(machine -> machine.drain.isEmpty())
                .map(machine -> new Candidate(
                        machine.name,
                        new NodeReading(2, 0, 1, 0, 0, 0, machine.freeBytes(), 0, 0, 0, 0),
                        !isPresent(machine)))
                .toList();
    }

    @Override
    public List<String> storingNodes() {
        return Stream.concat(Stream.of(self), machines().filter(other -> other != self && isPresent(other)))
                .map(machine -> machine.name)
                .toList();
    }

    @Override
    public boolean isFirstStoringNode() {
        return machines().filter(this::isPresent).findFirst().orElseThrow() == self;
    }

    @Override
    public Optional<String> livingHome(String jobId) {
        return survey(jobId, false)
                .filter(machine -> machine.copyOf(entry(machine, jobId).job())
                        .filter(copy -> copy.isAlive)
                        .isPresent())
                .map(machine -> machine.name)
                .findFirst();
    }

    @Override
    public Optional<String> settledHome(String jobId) {
        return livingHome(jobId).filter(home -> {
            JobStatus status =
                    self.cluster.machine(home).daemon().orElseThrow().controller.status(jobId);
            return status.copy().isEmpty() && !status.has(JobOperation.ORDER);
        });
    }

    @Override
    public Map<String, PartPlace> placesOfParts(String jobId) {
        Stream<VirtualMachine> unusedHomes = survey(jobId, false);
        return Objects.requireNonNull(self.cluster.jobs.get(jobId)).partIds().stream()
                .collect(Collectors.toMap(id -> id, this::placeOf));
    }

    private PartPlace placeOf(String partId) {
        List<JobStatus> reports = machines()
                .filter(this::reaches)
                .map(machine -> machine.daemon().orElseThrow().controller.status(partId))
                .toList();
        if (reports.stream().anyMatch(status -> status.copy().isPresent() || status.has(JobOperation.ORDER))) {
            return PartPlace.MOVING;
        }
        if (machines()
                .filter(this::reaches)
                .flatMap(machine -> Stream.ofNullable(machine.jobList.get(partId)))
                .anyMatch(entry ->
                        entry.fate() == JobProcesses.Fate.RUNS_HERE || entry.fate() == JobProcesses.Fate.HAS_ENDED)) {
            return PartPlace.NODE;
        }
        return self.reachesStore() && self.cluster.store.has(partId) ? PartPlace.STORAGE : PartPlace.UNKNOWN;
    }

    @Override
    public long lastEpoch(String jobId, boolean skipsSilentNodes) {
        return survey(jobId, skipsSilentNodes)
                .mapToLong(machine -> entry(machine, jobId).job().epoch())
                .max()
                .orElse(0);
    }

    @Override
    public <R> CompletableFuture<R> order(String node, JobRequest<R> order, Caller caller) {
        return send(node, daemon -> daemon.lifecycle.carryOut(order, caller));
    }

    @Override
    public void hint(String node, JobRequest<?> hint) {
        CompletableFuture<Boolean> unusedAnswer = send(node, daemon -> {
            daemon.lifecycle.slurm().check(((JobRequest.Preempt) hint).slurmId());
            return true;
        });
    }
}
