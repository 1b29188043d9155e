package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Relay;
import org.fulcrum.runtime.job.container.Container;
import org.fulcrum.runtime.job.copy.FrozenJob;
import org.fulcrum.runtime.job.copy.HeadStart;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.examination.Sharing;
import org.fulcrum.runtime.job.examination.SharingProof;
import org.fulcrum.runtime.job.family.EarlyFamily;
import org.fulcrum.runtime.job.holding.OpenFile;
import org.fulcrum.runtime.job.image.ImageFormat;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.move.rules.Finding;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.wire.Frames;
import org.jspecify.annotations.Nullable;

/** Another node as the destination of a job. {@link JobArrival} is the other end. */
public final class NodeDestination implements JobDestination {
    private final JobContext context;
    private final String node;
    private final JobLink link;
    private final JobPrecopy precopy;
    private @Nullable FrameStream pages;
    private boolean isStaged;
    private List<String> format = List.of();

    /** Connects to the node. The node compares the releases too, because it may have restarted since its last news. */
    public NodeDestination(JobContext context, Job job, String node) throws IOException {
        this.context = context;
        this.node = node;
        link = context.connect(node);
        precopy = new JobPrecopy(context, job, link);
        try {
            link.send(new JobMessage.Greeting(context.self(), NodeRelease.CURRENT));
        } catch (IOException | RuntimeException e) {
            link.close();
            throw e;
        }
    }

    @Override
    public String name() {
        return node;
    }

    @Override
    public boolean isWaiting() {
        return link.isWaiting();
    }

    @Override
    public Sharing sharing(UserAgent agent) {
        return new SharingProof(agent, new NodeWitness(link));
    }

    @Override
    public List<FileIdentity.Match> compare(List<FileIdentity> files) throws IOException {
        return link.ask(new JobMessage.Compare(files), JobMessage.Compared.class)
                .matches();
    }

    @Override
    public Optional<List<FileCalls.Room>> roomIn(List<String> scratchDirectories) throws IOException {
        return Optional.of(link.ask(new JobMessage.FindRoom(scratchDirectories), JobMessage.Rooms.class)
                .rooms());
    }

    @Override
    public List<Reason> offer(Job job, JobUser user, Reservation.Cpu cpu, long bytes) throws IOException {
        JobMessage.Answer answer =
                link.ask(new JobMessage.Offer(context.self(), job, user, cpu, bytes), JobMessage.Answer.class);
        if (answer.format().isEmpty()) {
            return answer.reasons();
        }
        format = answer.format();
        return Stream.concat(answer.reasons().stream(), formatBlocker(List.of(), List.of()).stream())
                .toList();
    }

    private Optional<Reason> formatBlocker(List<OpenFile> openFiles, List<Container> containers) {
        return ImageFormat.CURRENT
                .missingIn(format, openFiles, containers)
                .map(part -> Finding.OTHER_RELEASE.blocker(
                        node + " cannot read " + part + " in the images of " + context.self() + "; upgrade " + node));
    }

    @Override
    public List<Reason> check(Examination running) throws IOException {
        Optional<Reason> unreadable = format.isEmpty()
                ? Optional.empty()
                : formatBlocker(running.inventory().openFiles(), running.describeContainers());
        return unreadable.isPresent() || running.inventory().starters().isEmpty()
                ? unreadable.stream().toList()
                : link.ask(new JobMessage.CheckImages(running.imageServers()), JobMessage.Answer.class)
                        .reasons();
    }

    @Override
    public void begin(Handover handover, JobPreflight preflight, MoveProgress progress) throws IOException {
        progress.onCancel(link.stream()::cut);
        MoveRecord record = handover.record();
        String token = link.ask(new JobMessage.Begin(record.moveId(), record.terms()), JobMessage.Begun.class)
                .pagesToken();
        InetSocketAddress port = context.streamPort(node);
        FrameStream opened = context.moves()
                .server()
                .client()
                .open(port.getHostString(), port.getPort(), token, Frames.PURPOSE_PAGES);
        pages = opened;
        progress.onCancel(opened::cut);
        precopy.run(preflight, handover, progress);
    }

    @Override
    public HeadStart headStart(Examination frozen) {
        Optional<EarlyFamily> early = precopy.usableFor(frozen.inventory());
        isStaged = early.isPresent();
        return new HeadStart(
                early.map(EarlyFamily::stagedPids).orElse(Set.of()),
                isStaged ? precopy::selectorOf : HeadStart.NONE.selectors(),
                precopy.shared().findIn(frozen),
                precopy.scratch().findIn(frozen));
    }

    @Override
    public long earlyFileBytes() {
        return precopy.shared().bytes() + precopy.scratch().memoryBytes();
    }

    @Override
    public void receive(FrozenJob job, List<Relay> relays, LongConsumer progress) throws IOException {
        link.send(new JobMessage.Build(
                isStaged, precopy.shared().complete(), precopy.scratch().complete()));
        job.writeTo(new ImageConnections(link, Objects.requireNonNull(pages).socket()), relays, progress);
    }

    @Override
    public void awaitPrepared() throws IOException {
        JobMessage unusedPrepared = link.receive(JobMessage.Done.class);
    }

    @Override
    public JobHandover commit(MoveRecord record) throws IOException {
        return link.report(record);
    }

    @Override
    public String causeOf(Throwable failure) {
        return "the move to " + node + " has failed: " + link.causeOf(failure);
    }

    @Override
    public void stop() {
        link.stream().cut();
        if (pages != null) {
            pages.close();
        }
    }

    @Override
    public void finish(MoveRecord last) {}

    @Override
    public void close() {
        precopy.close();
        link.close();
    }
}
