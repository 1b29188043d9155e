package org.fulcrum.runtime.job.barrier;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.PartRoute;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.network.PartNetwork;
import org.fulcrum.runtime.log.Failures;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connections from the node of a job's first part to the nodes of its further parts. Used by one thread. */
public final class PartLinks implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PartLinks.class);

    private final BarrierPorts ports;
    private final Job first;
    private final SortedMap<Integer, BarrierLink> byPosition = new TreeMap<>();

    PartLinks(BarrierPorts ports, Job first) {
        this.ports = ports;
        this.first = first;
    }

    /** Connects to the last known homes of the further parts, and sends each one its message. */
    static PartLinks toRunningParts(BarrierPorts ports, Job first, IntFunction<JobMessage> message) throws IOException {
        List<PartRoute> routes = ports.routesOf(first);
        PartLinks links = new PartLinks(ports, first);
        for (int position : PartNetwork.peersOf(first).toArray()) {
            String node = routes.stream()
                    .filter(route -> route.part() == position)
                    .map(PartRoute::node)
                    .findFirst()
                    .orElse(first.parts().get(position).name());
            try {
                BarrierLink link = ports.connect(node);
                links.add(position, link);
                link.send(message.apply(position));
            } catch (IOException e) {
                links.close();
                throw new JobRefused(about(first, position, Obstacle.BUSY.blocker(Failures.describe(e))));
            }
        }
        return links;
    }

    /** Puts the further parts of a job below their keepers and guards, unless they are there already. */
    public static MoveResult guardFurtherParts(BarrierPorts ports, Job first, boolean isLate) {
        try (PartLinks links = toRunningParts(
                ports,
                first,
                position -> new JobMessage.GuardPart(
                        first.idOfPart(position), first.protection().getFirst(), isLate))) {
            SortedMap<Integer, JobMessage.Done> unusedAnswers = links.receive(JobMessage.Done.class, false);
            return new MoveResult.Moved(new MoveCost(ports.self(), Job.CHECKPOINT, 0, 0, 0));
        } catch (IOException e) {
            return new MoveResult.Refused(List.of(JobRefused.reasonOf(e, Obstacle.BUSY)));
        }
    }

    /** Returns a finding with the name of the part that it concerns. */
    static Reason about(Job job, int position, Reason finding) {
        return finding.withText("part " + job.parts().get(position).name() + ": " + finding.text());
    }

    /** Returns the message with which a part ends the common work. */
    static JobMessage refusalOf(MoveResult failure) {
        return new JobMessage.PartRefused(
                switch (failure) {
                    case MoveResult.Refused refused -> refused.reasons().getFirst();
                    case MoveResult.RolledBack back -> back.reason();
                    default -> Obstacle.BUSY.blocker(failure.describe());
                });
    }

    /**
     * Receives a message, or throws the sender's refusal. The wait times out only during the pause of a job. Otherwise,
     * it ends with the job, whose restart may need this node.
     */
    static <T extends JobMessage> T receive(
            BarrierPorts ports, BarrierLink link, Class<T> expected, boolean isPaused, Job own) throws IOException {
        JobMessage message =
                isPaused ? link.receive() : link.receiveWhile(() -> own.firstPid() == 0 || ports.isAlive(own));
        if (message instanceof JobMessage.PartRefused(Reason blocker)) {
            throw new JobRefused(blocker);
        }
        if (!expected.isInstance(message)) {
            throw new IOException("received " + message.getClass().getSimpleName() + " out of turn");
        }
        return expected.cast(message);
    }

    void add(int position, BarrierLink link) {
        byPosition.put(position, link);
    }

    /** Receives one message from each part. */
    <T extends JobMessage> SortedMap<Integer, T> receive(Class<T> expected, boolean isPaused) throws JobRefused {
        SortedMap<Integer, T> messages = new TreeMap<>();
        for (Map.Entry<Integer, BarrierLink> part : byPosition.entrySet()) {
            try {
                messages.put(part.getKey(), receive(ports, part.getValue(), expected, isPaused, first));
            } catch (IOException e) {
                throw new JobRefused(about(first, part.getKey(), JobRefused.reasonOf(e, Obstacle.BUSY)));
            }
        }
        return messages;
    }

    /** Sends a message to all parts that still listen. The next {@link #receive} reports the others. */
    void send(JobMessage message) {
        byPosition.forEach((position, link) -> {
            try {
                link.send(message);
            } catch (IOException e) {
                LOG.debug("part {} has closed its connection", first.idOfPart(position), e);
            }
        });
    }

    @Override
    public void close() {
        byPosition.values().forEach(BarrierLink::close);
    }
}
