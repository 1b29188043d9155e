package org.fulcrum.runtime.job.service;

import java.io.IOException;
import java.util.Optional;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.barrier.CheckpointFollower;
import org.fulcrum.runtime.job.barrier.NodeBarrierPorts;
import org.fulcrum.runtime.job.move.FileAnswers;
import org.fulcrum.runtime.job.move.Handovers;
import org.fulcrum.runtime.job.move.JobArrival;
import org.fulcrum.runtime.job.move.JobContext;
import org.fulcrum.runtime.job.move.JobLink;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.move.LateSignals;
import org.fulcrum.runtime.job.move.PartPauses;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.platform.JobUser;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the connections that other nodes of the site open for job moves. The first message selects the service. */
record JobPort(
        JobContext context,
        Handovers handovers,
        MoveRecords records,
        RelayLink relays,
        NodeJobStorage storage,
        PartRoutes routes,
        PartStarts starts) {
    private static final Logger LOG = LoggerFactory.getLogger(JobPort.class);

    void serve(FrameStream stream) throws IOException {
        if (context.moves().server().isFromOtherSite(stream)
                || stream.peer().filter(peer -> !peer.isNode()).isPresent()) {
            throw new IOException("only nodes of the local site may move jobs, not "
                    + stream.peer().orElseThrow());
        }
        try (JobLink link = new JobLink(stream)) {
            try {
                dispatch(link, link.receive(JobMessage.class));
            } catch (IOException | RuntimeException | Error e) {
                LOG.debug("a connection for job moves has ended", e);
                link.send(new JobMessage.Failed(Failures.describe(e)));
            }
        } catch (IOException closed) {
            LOG.debug("the other node has closed its connection for job moves");
        }
    }

    private void dispatch(JobLink link, JobMessage first) throws IOException {
        StubRequests stubs = new StubRequests(context, handovers, records);
        switch (first) {
            case JobMessage.Greeting greeting -> serveMove(link, greeting);
            case JobMessage.Report report -> {
                requireSender(link, records.get(report.moveId()).map(MoveRecord::peer));
                link.send(new JobMessage.Report(report.moveId(), handovers.answer(report)));
            }
            case JobMessage.Signal signal -> link.send(stubs.signal(signal));
            case JobMessage.MemberSignals late -> link.send(new LateSignals(context).deliver(late, records));
            case JobMessage.AwaitEnd await -> stubs.awaitEnd(link, await.jobId());
            case JobMessage.AwaitSurvivors await -> stubs.awaitSurvivors(link, await.jobId());
            case JobMessage.Witness witness -> serveWitness(link, witness.user());
            case JobMessage.Free free -> {
                context.pumps().freeJobs(free.jobId()::equals);
                link.send(new JobMessage.Done());
            }
            case JobMessage.Connect connect -> relays.serve(link, connect.relayId());
            case JobMessage.Describe question -> link.send(starts.describe(question.job(), question.peer()));
            case JobMessage.ExpectFirstPart order -> {
                requireSender(link, Optional.of(order.callerNode()));
                link.send(starts.expect(order));
            }
            case JobMessage.StartPart order -> link.send(starts.start(order));
            case JobMessage.Announce peer -> {
                requireSender(link, Optional.of(peer.route().node()));
                link.send(routes.answer(peer));
                handovers.wake(peer.jobId());
            }
            case JobMessage.Pause request -> {
                requireSender(link, Optional.of(request.release().oldHome()));
                link.send(new JobMessage.PauseAnswer(new PartPauses(context, handovers).answer(request)));
            }
            case JobMessage.FindMove(String moveId) ->
                link.send(new JobMessage.Report(
                        moveId, records.get(moveId).map(MoveRecord::state).orElse(JobHandover.UNKNOWN)));
            case JobMessage.GuardPart request ->
                CheckpointFollower.serve(new NodeBarrierPorts(context), NodeBarrierPorts.linkOf(link), request);
            case JobMessage.JoinCheckpoint request ->
                CheckpointFollower.serve(new NodeBarrierPorts(context), NodeBarrierPorts.linkOf(link), request);
            case JobMessage.RestartPart request -> storage.restartPart(link, request);
            case JobMessage.TunnelEnd end -> new TunnelTrials(context).serve(link, end);
            case JobMessage.Skip skip -> link.send(routes.answer(skip));
            case JobMessage.Listens report -> link.send(routes.answer(report));
            case JobMessage.PartEnded end -> link.send(routes.answer(end));
            default -> throw new IOException("a connection cannot begin with this message");
        }
    }

    /** Ends with the connection. A large job may take long to be stored. */
    private void serveWitness(JobLink link, JobUser user) throws IOException {
        link.stream().socket().timeout(0);
        try (FileAnswers answers = new FileAnswers(context, user, () -> Agent.start(context.programs()))) {
            while (true) {
                link.send(answers.to(link.receive(JobMessage.class)));
            }
        }
    }

    private void serveMove(JobLink link, JobMessage.Greeting greeting) throws IOException {
        Optional<Reason> blocker = JobReleases.blocker(context.self(), greeting.from(), greeting.release());
        if (blocker.isPresent()) {
            link.refuseOffer(blocker.get());
            return;
        }
        JobMessage.Offer offer = link.receive(JobMessage.Offer.class);
        requireSender(link, Optional.of(offer.from()));
        try (JobArrival arrival = new JobArrival(context, handovers, records, link, offer)) {
            arrival.serve();
        }
    }

    private static void requireSender(JobLink link, Optional<String> node) throws IOException {
        if (node.isPresent()
                && link.stream()
                        .peer()
                        .filter(peer -> !peer.name().equals(node.get()))
                        .isPresent()) {
            throw new IOException("only " + node.get() + " may send this message");
        }
    }
}
