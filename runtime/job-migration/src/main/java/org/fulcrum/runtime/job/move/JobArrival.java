package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.guest.MemoryPromises;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.image.ImageFormat;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.StreamServer;
import org.jspecify.annotations.Nullable;

/** Answers the questions about one job, and takes the job if its old home sends it. Runs on the connection's thread. */
public final class JobArrival implements AutoCloseable {
    /** Timeout for the next message before the image, in milliseconds. Processes may have to come home meanwhile. */
    private static final int PREPARATION_TIMEOUT_MILLIS = 600_000;

    private final JobContext context;
    private final Handovers handovers;
    private final MoveRecords records;
    private final JobLink link;
    private final JobMessage.Offer offer;
    private final FileAnswers answers;
    private final ArrivedParts parts;
    private final CompletableFuture<FrameStream> pages = new CompletableFuture<>();
    private final List<MemoryPromises.Promise> promises = new ArrayList<>();
    private @Nullable Agent root;
    private @Nullable Handover handover;
    private @Nullable JobParticipants participants;

    /** Prepares the answer to the first offer of a connection. */
    public JobArrival(
            JobContext context, Handovers handovers, MoveRecords records, JobLink link, JobMessage.Offer offer) {
        this.context = context;
        this.handovers = handovers;
        this.records = records;
        this.link = link;
        this.offer = offer;
        answers = new FileAnswers(context, offer.user(), () -> root().fork(0, 0, SIGCHLD));
        parts = new ArrivedParts(context, link);
    }

    /** Returns when the job is refused, or its move has reached its commit. */
    public void serve() throws IOException {
        link.stream().socket().timeout(PREPARATION_TIMEOUT_MILLIS);
        link.stream().socket().peerTimeout(JobLink.STEP_TIMEOUT_MILLIS);
        boolean continues = admit(offer, ImageFormat.CURRENT.known());
        while (continues) {
            switch (link.receive(JobMessage.class)) {
                case JobMessage.Offer again -> continues = admit(again, List.of());
                case JobMessage.Begin begin -> begin(begin);
                case JobMessage.Stage stage ->
                    parts.stage(stage, root(), begun(), Objects.requireNonNull(participants), promises.getLast());
                case JobMessage.StageMemory memory -> {
                    Handover unusedBegun = begun();
                    parts.stage(memory, answers.agent());
                }
                case JobMessage.OpenScratch file -> {
                    Handover unusedBegun = begun();
                    parts.open(file, answers.agent());
                }
                case JobMessage.StageScratch changes -> parts.stage(changes);
                case JobMessage.Build build -> {
                    receive(build, begun());
                    continues = false;
                }
                case JobMessage question -> link.send(answers.to(question));
            }
        }
    }

    /** The last offer follows the first record. So a drain of this node either refuses the job or sees its move. */
    private boolean admit(JobMessage.Offer latest, List<String> format) throws IOException {
        promises.forEach(MemoryPromises.Promise::close);
        List<Reason> reasons =
                new ArrayList<>(context.admission().admitJob(latest.bytes(), latest.cpu(), promises::add));
        context.rootBlocker()
                .or(() -> context.home().refusal(offer.job()).map(Obstacle.REFUSED::blocker))
                .ifPresent(reasons::add);
        if (offer.job().isProtected() && context.home().store().isEmpty()) {
            reasons.add(Obstacle.REFUSED.blocker(context.self() + " has no checkpoint.directory for a protected job"));
        }
        if (offer.job().isPart()) {
            reasons.addAll(context.networks().check());
        }
        if (offer.user().uid() != offer.job().uid()) {
            reasons.add(Obstacle.REFUSED.blocker("the job and its processes have different users"));
        }
        link.send(new JobMessage.Answer(reasons, format));
        return Verdict.of(reasons, 0, 0).possible();
    }

    private Agent root() {
        if (root == null) {
            root = Agent.start(context.programs());
        }
        return root;
    }

    private Handover begun() throws IOException {
        if (handover == null) {
            throw new IOException("received a message that does not belong to this step of a move");
        }
        return handover;
    }

    private void begin(JobMessage.Begin begin) throws IOException {
        handover = handovers.begin(new MoveRecord(
                begin.moveId(),
                JobHandover.BUILDING,
                offer.from(),
                offer.job().atNextHome(),
                offer.user(),
                begin.terms(),
                MoveRecord.Copy.of(ProcessId.NONE, List.of()),
                ""));
        participants = JobParticipants.of(context, handover.record());
        participants.prepareAncestor(root());
        StreamServer server = context.moves().server();
        link.send(new JobMessage.Begun(server.issueToken(
                Frames.PURPOSE_PAGES, server.holderAt(link.stream()), JobLink.STEP_TIMEOUT_MILLIS, pages::complete)));
    }

    private void receive(JobMessage.Build build, Handover begun) throws IOException {
        link.stream().socket().timeout(JobLink.STEP_TIMEOUT_MILLIS);
        ImageConnections image = new ImageConnections(
                link,
                pages.copy()
                        .orTimeout(JobLink.STEP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .join()
                        .socket());
        NewCopy.Step afterFiles = () -> {
            parts.closeFiles();
            image.reportFiles();
        };
        new NewCopy(context, records, root(), begun, Objects.requireNonNull(participants))
                .build(image, parts.takeFor(build, begun.record().moveId()), afterFiles, () -> {});
        JobHandover oldHome =
                link.ask(new JobMessage.Done(), JobMessage.Report.class).state();
        begun.leave();
        link.send(new JobMessage.Report(begun.record().moveId(), begun.answer(oldHome)));
    }

    @Override
    public void close() {
        parts.close();
        promises.forEach(MemoryPromises.Promise::close);
        CompletableFuture<?> unusedClosing = pages.thenAccept(FrameStream::close);
        answers.close();
        if (root != null) {
            root.close();
        }
        if (handover != null) {
            handovers.finish(handover);
        }
    }
}
