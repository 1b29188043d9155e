package org.fulcrum.runtime.job.service;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.Part;
import org.fulcrum.runtime.job.PartRoute;
import org.fulcrum.runtime.job.move.JobContext;
import org.fulcrum.runtime.job.move.JobLink;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.move.PartLauncher;
import org.fulcrum.runtime.job.network.PartNetwork;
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

    /** Returns whether a process belongs to a part that has {@link BatchSystem#hasUnmarkedOrphans}. */
    boolean isUnmarkedMember(int pid) {
        return context.networks()
                .ofProcess(pid)
                .filter(network -> network.hasRun()
                        && context.home().batchSystemOf(network.job()).hasUnmarkedOrphans())
                .filter(network -> context.home().members(network.job()).contains(pid))
                .isPresent();
    }

    @Override
    public JobTicket prepare(Job job, List<String> nodes, JobOwner owner) throws IOException {
        return ask(
                        nodes.getFirst(),
                        new JobMessage.ExpectFirstPart(withParts(job, nodes), owner, context.self()),
                        JobMessage.Expected.class)
                .ticket();
    }

    private Job withParts(Job job, List<String> nodes) throws IOException {
        List<JobMessage.Described> answers = onAll(
                nodes, i -> new JobMessage.Describe(job, nodes.get(Math.max(0, i - 1))), JobMessage.Described.class);
        List<Part> parts = answers.stream().map(JobMessage.Described::part).toList();
        if (parts.stream().map(Part::address).distinct().count() < parts.size()
                || parts.stream().map(Part::hostName).distinct().count() < parts.size()) {
            throw new IOException("two of the nodes have the same address or host name");
        }
        return job.asFirstPart(job.command(), parts);
    }

    @Override
    public List<String> startScript(
            Job planned,
            List<String> nodes,
            JobOwner owner,
            UnaryOperator<List<Part>> allocation,
            Function<Job, List<String>> variables)
            throws IOException {
        Job job = planned.asFirstPart(
                planned.command(), allocation.apply(withParts(planned, nodes).parts()));
        String secret = newSecret();
        PartNetwork network = create(job, owner);
        int unusedPid = startProcess("script", network, owner, variablesOf(job, secret, variables.apply(job)));
        return startOthers(network, owner, new ProcessTerms(ProcessTerms.Kind.NORMAL, true, false), secret);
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

    JobMessage describe(Job job, String peer) throws IOException {
        requireAccepted(job, job.uid());
        new TunnelTrials(context).requireAny(List.of(peer));
        return new JobMessage.Described(context.networks().describeNode(), true);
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
        return context.networks()
                .create(
                        job,
                        new JobUser(owner.uid(), owner.gid(), owner.groups()),
                        "",
                        context.home().batchSystemOf(job));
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
                        network.namespace().caretaker().pid()));
    }

    @Override
    public Set<String> homesOf(Job part) {
        return context.networks().ofRunning(part.id()).stream()
                .flatMap(network -> network.routes().stream())
                .map(PartRoute::node)
                .collect(Collectors.toSet());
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
        try {
            begin(network, network.job().asFirstPart(command, network.job().parts()), pid);
        } catch (RuntimeException e) {
            context.networks().remove(network);
            throw e;
        }
        String secret = newSecret();
        List<String> warnings = startOthers(network, owner, terms, secret);
        return Optional.of(new FirstPart(
                network.job(),
                variablesOf(network.job(), secret, context.networks().mounts().mpiVariables()),
                warnings));
    }

    private String newSecret() {
        byte[] bits = new byte[SECRET_BYTES];
        random.nextBytes(bits);
        return HexFormat.of().formatHex(bits);
    }

    private List<String> variablesOf(Job job, String secret, List<String> ofLauncher) {
        return Stream.of(context.networks().mounts().variables(job), List.of(secretVariable(secret)), ofLauncher)
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the warnings of all parts. */
    private List<String> startOthers(PartNetwork first, JobOwner owner, ProcessTerms terms, String secret)
            throws IOException {
        Job job = first.job();
        try {
            List<JobMessage.Answer> answers = onAll(
                    job.parts().stream().skip(1).map(Part::name).toList(),
                    i -> new JobMessage.StartPart(job.newPart(i + 1), owner, terms, secret),
                    JobMessage.Answer.class);
            return Stream.concat(
                            warningsOf(first).stream(), answers.stream().flatMap(answer -> answer.reasons().stream()))
                    .map(Reason::text)
                    .toList();
        } finally {
            routes.connect(first);
        }
    }

    /**
     * Starts the first process of a part with an order of {@code fulcrum-job}. After a failure, the network is gone.
     */
    private int startProcess(String order, PartNetwork network, JobOwner owner, List<String> variables)
            throws IOException {
        Job job = network.job();
        ProcessId first = ProcessId.NONE;
        try {
            first = ProcessId.of(JobUnits.start(
                    context.programs().job(),
                    Stream.of(
                                    List.of(
                                            order,
                                            Integer.toString(network.namespace()
                                                    .caretaker()
                                                    .pid()),
                                            context.networks()
                                                    .mounts()
                                                    .directory()
                                                    .toString(),
                                            job.id(),
                                            "FULCRUM_JOB=" + job.id(),
                                            "FULCRUM_HOME_NODE=" + context.self()),
                                    variables,
                                    owner.words())
                            .flatMap(List::stream)
                            .toList()));
            context.home().batchSystemOf(job).participant().afterStart(first.pid());
            begin(network, job, first.pid());
            return first.pid();
        } catch (IOException | RuntimeException e) {
            if (job.position() != 0) {
                first.signal(SIGKILL);
            } // a script ends when its proxy gives up
            context.networks().remove(network);
            throw e;
        }
    }

    private static String secretVariable(String secret) {
        return "FULCRUM_PART_SECRET=" + secret;
    }

    private List<Reason> warningsOf(PartNetwork network) {
        return network.hasExit()
                ? List.of()
                : List.of(Obstacle.NETWORK.warning(context.networks().withoutExit()));
    }

    private void begin(PartNetwork network, Job job, int pid) {
        Job running = job.withPids(pid, ProcessId.of(pid).startTicks(), 0);
        context.home().started(running);
        network.begin(running);
        network.open();
    }

    JobMessage start(JobMessage.StartPart order) throws IOException {
        PartNetwork network = create(order.job(), order.owner());
        int pid = startProcess("part", network, order.owner(), List.of(secretVariable(order.secret())));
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
