package org.fulcrum.runtime.job.barrier;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.PartRoute;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.move.JobStorage;
import org.fulcrum.runtime.job.store.CheckpointHome;
import org.fulcrum.runtime.job.store.RestartPeers;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first part's side of a restart. The further parts are built meanwhile, and are dropped if this object is closed
 * before {@link #release}.
 */
public final class RestartLeader implements RestartPeers, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RestartLeader.class);
    private static final Duration CANCELLATION_POLL = Duration.ofMillis(250);

    private final BarrierPorts ports;
    private final StoredJob label;
    private final JobStorage.ResumeOptions options;
    private final Job restarted;
    private final PartLinks links;
    private final List<BarrierLink> opened = new CopyOnWriteArrayList<>();
    private final List<CompletableFuture<Built>> builds = new ArrayList<>();
    private volatile boolean isClosed;

    private record Built(BarrierLink link, PartRoute route) {}

    /** Prepares the restart from a label with further parts. */
    public RestartLeader(BarrierPorts ports, StoredJob label, JobStorage.ResumeOptions options) {
        this.ports = ports;
        this.label = label;
        this.options = options;
        restarted = label.job().atNextHome();
        links = new PartLinks(ports, restarted);
    }

    @Override
    public void begin(CheckpointHome home) throws IOException {
        if (options.partNodes().size() != label.parts().size()) {
            throw new JobRefused(Obstacle.REFUSED, "the job needs nodes for all of its parts");
        }
        for (StoredJob part : label.parts()) {
            builds.add(CompletableFuture.supplyAsync(
                    () -> build(part, home),
                    task -> ports.workers().start("restart " + part.job().id(), task)));
        }
    }

    private Built build(StoredJob part, CheckpointHome home) {
        int position = part.job().position();
        List<Reason> refusals = new ArrayList<>();
        for (String node : options.partNodes().get(position - 1)) {
            try {
                return buildOn(
                        node,
                        new JobMessage.RestartPart(NumberedCodec.encode(part), home, options.allowsCpuMismatch()));
            } catch (IOException e) {
                refusals.add(JobRefused.reasonOf(e, Obstacle.TARGET));
            }
        }
        refusals.add(Reason.blocker("no-node", "no node of this site accepts it now; see `fulcrum nodes`"));
        throw new UncheckedIOException(new JobRefused(PartLinks.about(label.job(), position, refusals.getFirst())));
    }

    private Built buildOn(String node, JobMessage request) throws IOException {
        if (isClosed) {
            throw new IOException("the restart has ended");
        }
        BarrierLink link = ports.connect(node);
        opened.add(link);
        if (isClosed) {
            link.close();
        }
        link.send(request);
        return new Built(
                link,
                PartLinks.receive(ports, link, JobMessage.PartBuilt.class, false, restarted)
                        .route());
    }

    @Override
    public void meet(String moveId, Cancellation cancellation) throws IOException {
        RestartedCopy own = ports.restartedCopy(moveId);
        List<PartRoute> routes = new ArrayList<>(List.of(own.route()));
        for (Built part : awaitBuilds(cancellation)) {
            links.add(part.route.part(), part.link);
            routes.add(part.route);
        }
        own.connect(routes);
        own.beginLog(restarted.epoch());
        links.send(new JobMessage.Routes(routes));
        SortedMap<Integer, JobMessage.Done> unusedAnswers = links.receive(JobMessage.Done.class, false);
    }

    /** Ends at the first failure, because the other builds may take long. */
    private List<Built> awaitBuilds(Cancellation cancellation) throws IOException {
        CompletableFuture<?> all = CompletableFuture.allOf(builds.toArray(CompletableFuture<?>[]::new));
        while (!all.isDone() && builds.stream().noneMatch(CompletableFuture::isCompletedExceptionally)) {
            cancellation.check();
            CompletableFuture<Boolean> wakeUp = all.handle((_, _) -> true);
            ports.workers().schedule(CANCELLATION_POLL, () -> wakeUp.complete(false));
            boolean unusedHasEnded = wakeUp.join();
        }
        for (CompletableFuture<Built> build : builds) {
            if (build.isCompletedExceptionally()) {
                throw build.exceptionNow() instanceof UncheckedIOException refusal
                        ? Objects.requireNonNull(refusal.getCause())
                        : new IOException(build.exceptionNow());
            }
        }
        return builds.stream().map(CompletableFuture::join).toList();
    }

    /**
     * Follows the commit of the first part, and waits until the further parts run. If one fails now, the lease ends.
     */
    public void release() {
        links.send(new JobMessage.Done());
        try {
            SortedMap<Integer, JobMessage.Done> unusedAnswers = links.receive(JobMessage.Done.class, true);
        } catch (JobRefused e) {
            LOG.warn(
                    LogEvent.JOB_MOVE_FAILED,
                    "job {} has not restarted completely, and restarts again when its lease has ended: {}",
                    label.job().id(),
                    e.getMessage());
        }
    }

    @Override
    public void close() {
        isClosed = true;
        opened.forEach(BarrierLink::close);
    }
}
