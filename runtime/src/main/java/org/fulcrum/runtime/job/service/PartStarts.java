package org.fulcrum.runtime.job.service;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.job.move.JobContext;
import org.fulcrum.runtime.job.move.JobLink;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.move.PartLauncher;
import org.fulcrum.runtime.job.network.PartNetwork;
import org.fulcrum.runtime.job.network.PartNetworks;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.sys.JobUnits;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.remotestart.JobOwner;
import org.fulcrum.runtime.remotestart.JobTicket;

/**
 * Starts jobs with a job network (docs/engineers/parts.md). The caller's node collects the parts, and gets a ticket
 * from the first one. The others start when the first part's launcher registers. So no part exists without the first
 * one. Thread-safe.
 */
final class PartStarts implements PartLauncher {
    /** The ticket of a remote start is valid for 60 s. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);

    private static final int SECRET_BYTES = 16;

    private final JobContext context;
    private final PartRoutes routes;
    private final Map<PartNetwork, JobOwner> expected = new ConcurrentHashMap<>();
    private final SecureRandom random = new SecureRandom();

    PartStarts(JobContext context, PartRoutes routes) {
        this.context = context;
        this.routes = routes;
    }

    @Override
    public JobTicket prepare(Job job, List<String> nodes, JobOwner owner) throws IOException {
        List<Part> parts = onAll(nodes, _ -> new JobMessage.Describe(job), JobMessage.Described.class).stream()
                .map(JobMessage.Described::part)
                .toList();
        if (parts.stream().map(Part::address).distinct().count() < parts.size()
                || parts.stream().map(Part::hostName).distinct().count() < parts.size()) {
            throw new IOException("two of the nodes have the same address or host name");
        }
        Job first = new Job(
                job.id(),
                job.name(),
                job.command(),
                job.uid(),
                job.user(),
                job.startedMillis(),
                1,
                0,
                0,
                0,
                job.slurmId(),
                parts);
        return ask(
                        nodes.getFirst(),
                        new JobMessage.ExpectFirstPart(first, owner, context.self()),
                        JobMessage.Expected.class)
                .ticket();
    }

    private <T extends JobMessage> T ask(String node, JobMessage message, Class<T> answer) throws IOException {
        try (JobLink link = context.connect(node)) {
            return link.ask(message, answer);
        }
    }

    private <T extends JobMessage> List<T> onAll(List<String> nodes, IntFunction<JobMessage> message, Class<T> answer)
            throws IOException {
        List<FutureTask<T>> tasks = IntStream.range(0, nodes.size())
                .mapToObj(i -> new FutureTask<>(() -> ask(nodes.get(i), message.apply(i), answer)))
                .toList();
        tasks.forEach(
                task -> Thread.ofPlatform().daemon().name("start of a part").start(task));
        List<T> answers = new ArrayList<>();
        try {
            for (FutureTask<T> task : tasks) {
                answers.add(task.get());
            }
        } catch (ExecutionException e) {
            throw new IOException(
                    "no part can start on " + nodes.get(answers.size()) + ": "
                            + Failures.describe(Objects.requireNonNullElse(e.getCause(), e)),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(context.self() + " is stopping", e);
        }
        return answers;
    }

    JobMessage describe(Job job) throws IOException {
        requireAccepted(job, job.uid());
        return new JobMessage.Described(context.networks().describeNode());
    }

    private void requireAccepted(Job job, int uid) throws IOException {
        Optional<String> refusal =
                context.rootBlocker().map(Reason::text).or(() -> context.home().refusal(job));
        if (refusal.isPresent() || uid != job.uid()) {
            throw new IOException(refusal.orElse("the job and its processes have different users"));
        }
    }

    private PartNetwork create(Job job, JobOwner owner) throws IOException {
        requireAccepted(job, owner.uid());
        return context.networks().create(job, new JobUser(owner.uid(), owner.gid(), owner.groups()), "");
    }

    JobMessage expect(JobMessage.ExpectFirstPart order) throws IOException {
        PartNetwork network = create(order.job(), order.owner());
        expected.put(network, order.owner());
        CompletableFuture.delayedExecutor(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .execute(() -> {
                    if (expected.remove(network) != null) {
                        context.networks().remove(network);
                    }
                });
        return new JobMessage.Expected(context.home()
                .expectPart(
                        order.owner(),
                        order.callerNode(),
                        network.namespace().holder().pid()));
    }

    @Override
    public boolean isInNetwork(int pid) {
        return context.networks().ofProcess(pid).isPresent();
    }

    @Override
    public Optional<FirstPart> launched(int pid, String command, ProcessTerms terms) throws IOException {
        PartNetwork network = context.networks().ofProcess(pid).orElse(null);
        JobOwner owner = network == null ? null : expected.remove(network);
        if (network == null || owner == null) {
            return Optional.empty();
        }
        Job planned = network.job();
        Job job = new Job(
                planned.id(),
                planned.name(),
                command,
                planned.uid(),
                planned.user(),
                planned.startedMillis(),
                1,
                0,
                0,
                0,
                planned.slurmId(),
                planned.parts());
        begin(network, job, pid);
        byte[] bits = new byte[SECRET_BYTES];
        random.nextBytes(bits);
        String secret = HexFormat.of().formatHex(bits);
        List<String> warnings =
                new ArrayList<>(warningsOf(network).stream().map(Reason::text).toList());
        try {
            onAll(
                            job.parts().stream().skip(1).map(Part::name).toList(),
                            i -> new JobMessage.StartPart(job.newPart(i + 1), owner, terms, secret),
                            JobMessage.Answer.class)
                    .forEach(answer -> answer.reasons().forEach(reason -> warnings.add(reason.text())));
        } finally {
            routes.connect(network);
        }
        return Optional.of(new FirstPart(
                network.job(),
                Stream.concat(context.networks().mounts().variables(job).stream(), Stream.of(secretVariable(secret)))
                        .toList(),
                warnings));
    }

    private static String secretVariable(String secret) {
        return "FULCRUM_PART_SECRET=" + secret;
    }

    private List<Reason> warningsOf(PartNetwork network) {
        return network.hasExit()
                ? List.of()
                : List.of(Obstacle.NETWORK.warning(PartNetworks.withoutExit(context.self())));
    }

    private void begin(PartNetwork network, Job job, int pid) {
        Job running = job.withPids(pid, ProcessId.of(pid).startTicks(), 0);
        context.home().started(running);
        network.begin(running);
        network.open();
    }

    JobMessage start(JobMessage.StartPart order) throws IOException {
        PartNetwork network = create(order.job(), order.owner());
        int pid;
        try {
            List<String> words = new ArrayList<>(List.of(
                    "part",
                    Integer.toString(network.namespace().holder().pid()),
                    context.networks().mounts().directory().toString(),
                    secretVariable(order.secret()),
                    "FULCRUM_JOB=" + order.job().id(),
                    "FULCRUM_HOME_NODE=" + context.self()));
            words.addAll(order.owner().words());
            pid = JobUnits.start(context.programs().job(), words);
            begin(network, order.job(), pid);
        } catch (IOException | RuntimeException e) {
            context.networks().remove(network);
            throw e;
        }
        routes.connect(network);
        try {
            ProcessKey unusedKey =
                    context.processes().register(pid, 0, order.terms().asChange());
        } catch (OperatorException ended) {
            throw new IOException("its remote shell has ended", ended);
        }
        return new JobMessage.Answer(warningsOf(network), List.of());
    }
}
