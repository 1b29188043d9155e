package org.fulcrum.runtime.slurm.node;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.MoveCause;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.api.request.JsonText;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.cluster.request.NodeRequests;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.runtime.move.rules.Finding;
import org.fulcrum.runtime.move.rules.Peers;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.SiteUser;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.slurm.JobGroups;
import org.fulcrum.runtime.slurm.SlurmController;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the rules of Slurm jobs to their processes that leave this node. Stands between the engine and the other
 * nodes, so no move can skip these rules. Thread-safe.
 */
public final class AwayProcesses implements Peers {
    private static final Logger LOG = LoggerFactory.getLogger(AwayProcesses.class);
    private static final long SEND_INTERVAL_NANOS = 500_000_000;
    private static final int MAX_JOBS = 4_096;

    private final String self;
    private final NodeRequests requests;
    private final BooleanSupplier maySpread;
    private final Allocations allocations = new Allocations(AwayProcesses::askForNodes, System::nanoTime);
    private final Map<String, AwayAccount> accounts = latestJobs();
    private final Map<Integer, Optional<String>> ties = new ConcurrentHashMap<>();
    private Set<String> awayJobs = Set.of();
    private long sentNanos = System.nanoTime();

    /** {@code maySpread} tells whether automatic moves may leave an allocation. */
    public AwayProcesses(String self, NodeRequests requests, BooleanSupplier maySpread) {
        this.self = self;
        this.requests = requests;
        this.maySpread = maySpread;
    }

    /** Returns a map that forgets the jobs that were not used for the longest time. */
    public static <T> Map<String, T> latestJobs() {
        return Collections.synchronizedMap(new LinkedHashMap<>(16, 0.75f, true) {
            private static final long serialVersionUID = 1;

            @Override
            protected boolean removeEldestEntry(Map.Entry<String, T> eldest) {
                return size() > MAX_JOBS;
            }
        });
    }

    /** Returns why a process of this node never leaves automatically. Asks no controller. */
    Optional<String> tie(ProcessKey process) {
        return maySpread.getAsBoolean()
                ? Optional.empty()
                : ties.computeIfAbsent(
                        process.pid(),
                        pid -> JobGroups.of(pid)
                                .filter(_ -> ProcFs.environment(pid)
                                        .getOrDefault("SLURM_JOB_NUM_NODES", "1")
                                        .equals("1"))
                                .map(job -> "Slurm job " + job.id() + " has only this node"));
    }

    /** Returns whether a process must stay in the allocation of a Slurm job, unless a person moves it. */
    boolean isBound(int pid) {
        return !maySpread.getAsBoolean() && JobGroups.of(pid).isPresent();
    }

    /** Returns a test for the nodes that a process may use without a person's order. May wait for the controller. */
    Predicate<String> allowedNodes(int pid) {
        if (!isBound(pid)) {
            return _ -> true;
        }
        Set<String> nodes =
                JobGroups.of(pid).map(job -> allocations.current(job.id())).orElse(Set.of());
        return node -> nodes.contains(SlurmController.slurmName(node));
    }

    private static Optional<Set<String>> askForNodes(String slurmId) throws IOException {
        Optional<SlurmJob> job = SlurmController.INSTALLED.job(slurmId).filter(SlurmJob::isRunning);
        return job.isPresent()
                ? Optional.of(SlurmController.INSTALLED.names(job.get().nodeList()))
                : Optional.empty();
    }

    AwayUsage usage(String slurmId) {
        return Optional.ofNullable(accounts.get(slurmId))
                .map(AwayAccount::usage)
                .orElse(AwayUsage.NONE);
    }

    @Override
    public Reservation.Reply reserve(String node, Reservation.Request request) throws OperatorException {
        int pid = request.process().pid();
        Optional<JobGroups> job = JobGroups.of(pid);
        if (job.isPresent()) {
            String name = "Slurm job " + job.get().id();
            boolean isAllocated = allocations.current(job.get().id()).contains(SlurmController.slurmName(node));
            boolean isAutomatic = request.motive()
                    .filter(motive -> motive.cause() != MoveCause.DRAIN)
                    .isPresent();
            if (isAutomatic && !isAllocated && !maySpread.getAsBoolean()) {
                return refusal(node + " is outside the allocation of " + name + "; see slurm.moves");
            }
            if (JobGroups.isFrozen(pid)) {
                return refusal(name + " is suspended");
            }
            try {
                String unusedUsage = send(node, job.get(), List.of(pid)).join();
            } catch (CompletionException failed) {
                return refusal(node + " cannot apply the limits of " + name + ": "
                        + Failures.describe(Objects.requireNonNullElse(failed.getCause(), failed)));
            }
        }
        return requests.reserve(node, request);
    }

    private static Reservation.Reply refusal(String text) {
        return Reservation.Reply.refusal(Finding.SLURM.blocker(text));
    }

    private CompletableFuture<String> send(String host, JobGroups job, List<Integer> pids) {
        JobLimits limits = new JobLimits(
                job.id(),
                allocations.known(job.id()).contains(SlurmController.slurmName(host)),
                job.processors().cardinality(),
                job.limitBytes(),
                pids,
                pids.stream().filter(JobGroups::isFrozen).toList());
        return requests.send(
                        host,
                        new JobRequest.SlurmLimits(
                                Job.SLURM_PREFIX + job.id(), new JsonText(JobLimits.GSON.toJson(limits))),
                        Caller.runtimeOf(self))
                .thenApply(JsonText::text);
    }

    /** Sends each host the present limits of its guests, at most twice per second. Does not block. */
    synchronized void update(List<ProcessStatus> homes) {
        if (System.nanoTime() - sentNanos < SEND_INTERVAL_NANOS) {
            return;
        }
        sentNanos = System.nanoTime();
        ties.keySet().retainAll(homes.stream().map(home -> home.key().pid()).collect(Collectors.toSet()));
        Map<JobGroups, List<ProcessStatus>> byJob = new HashMap<>();
        homes.stream()
                .filter(home -> home.residency() != Residency.AT_HOME && home.residency() != Residency.LOST)
                .forEach(home -> JobGroups.of(home.key().pid())
                        .ifPresent(job -> byJob.computeIfAbsent(job, _ -> new ArrayList<>())
                                .add(home)));
        byJob.forEach(this::update);
        Set<String> ids = byJob.keySet().stream().map(JobGroups::id).collect(Collectors.toSet());
        awayJobs.stream()
                .filter(id -> !ids.contains(id))
                .map(accounts::get)
                .filter(Objects::nonNull)
                .forEach(account -> {
                    account.retain(Set.of());
                    account.storeIfDue(true);
                });
        awayJobs = ids;
    }

    private void update(JobGroups job, List<ProcessStatus> processes) {
        AwayAccount account = accounts.computeIfAbsent(job.id(), AwayAccount::new);
        Map<String, List<Integer>> byHost = processes.stream()
                .filter(process -> !process.node().equals(self))
                .collect(Collectors.groupingBy(
                        ProcessStatus::node,
                        Collectors.mapping(process -> process.key().pid(), Collectors.toList())));
        account.retain(byHost.values().stream().flatMap(List::stream).collect(Collectors.toSet()));
        byHost.forEach((host, pids) -> {
            CompletableFuture<?> unusedAnswer = send(host, job, pids)
                    .thenAccept(json -> List.of(JobLimits.GSON.fromJson(json, JobLimits.Usage[].class))
                            .forEach(account::add));
        });
        account.storeIfDue(false);
        account.victim(job, processes.stream().anyMatch(process -> process.residency() != Residency.AWAY))
                .ifPresent(pid -> {
                    LOG.warn(
                            LogEvent.GUEST_KILLED,
                            "killing process {}: on all nodes together, Slurm job {} exceeds its {}",
                            pid,
                            job.id(),
                            ByteSize.of(job.limitBytes()));
                    Signals.send(pid, SIGKILL);
                });
    }

    @Override
    public MailboxLocation locateMailbox(String node, MailboxQuery query) throws OperatorException {
        return requests.locateMailbox(node, query);
    }

    @Override
    public List<String> siteNodes() {
        return requests.siteNodes();
    }

    @Override
    public boolean isInLocalSite(String node) {
        return requests.isInLocalSite(node);
    }

    @Override
    public CompletableFuture<List<FileIdentity.Match>> compareFiles(
            String node, SiteUser user, List<FileIdentity> files) {
        return requests.compareFiles(node, user, files);
    }
}
