package org.fulcrum.runtime.job.service;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.job.Relay;
import org.fulcrum.runtime.job.caller.Pump;
import org.fulcrum.runtime.job.caller.PumpRecord;
import org.fulcrum.runtime.job.caller.Pumps;
import org.fulcrum.runtime.job.move.Handovers;
import org.fulcrum.runtime.job.move.JobContext;
import org.fulcrum.runtime.job.move.JobLink;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries the packets between the two pumps of each relay. The node with the job connects. Thread-safe. */
final class RelayLink {
    private static final Logger LOG = LoggerFactory.getLogger(RelayLink.class);
    private static final long RETRY_NANOS = 1_000_000_000;
    private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration FREE_TIMEOUT = Duration.ofSeconds(5);
    private static final long FREE_POLL_NANOS = 20_000_000;
    private static final int EXIT_TIMEOUT_MILLIS = 1_000;

    /** After the end of its job, a relay waits this long for the caller's node. */
    private static final Duration CALLER_TIMEOUT = Duration.ofHours(24);

    private final JobContext context;
    private final Handovers handovers;
    private final Pumps pumps;
    private final Map<String, Service> servicesByRelay = new ConcurrentHashMap<>();

    private record Service(JobLink link, CompletableFuture<Boolean> end) {}

    /** Decides how long a relay tries to reach its caller. Used by one thread. */
    static final class Retries {
        private OptionalLong deadlineNanos = OptionalLong.empty();

        void noteConnection() {
            deadlineNanos = OptionalLong.empty();
        }

        boolean continuesAfterFailure(boolean jobRuns, long nowNanos) {
            if (jobRuns) {
                return true;
            }
            long deadline = deadlineNanos.orElse(nowNanos + CALLER_TIMEOUT.toNanos());
            deadlineNanos = OptionalLong.of(deadline);
            return nowNanos - deadline < 0;
        }
    }

    RelayLink(JobContext context, Handovers handovers) {
        this.context = context;
        this.handovers = handovers;
        pumps = context.pumps();
    }

    /** Starts one thread per pump of a job that has arrived. */
    void connect(MoveRecord arrival) {
        pumps.find(pump -> pump.isAtJob() && pump.moveId().equals(arrival.moveId()))
                .forEach(pump -> start(pump, arrival.firstProcess()));
    }

    private void start(PumpRecord record, ProcessId job) {
        Thread.ofPlatform().daemon().name("relay " + record.relayId()).start(() -> run(record, job));
    }

    private void run(PumpRecord record, ProcessId job) {
        Retries retries = new Retries();
        while (pumps.has(record.process())) {
            try {
                requireSettledJob(record);
                try (JobLink link = context.connect(record.node())) {
                    retries.noteConnection();
                    link.send(new JobMessage.Connect(record.relayId()));
                    carry(link, Optional.of(record));
                }
                record.process().awaitEnd(-1); // the pump may still write to the output file
                pumps.drop(record::equals);
            } catch (IOException | RuntimeException e) {
                LOG.debug("relay {} cannot reach {}: {}", record.relayId(), record.node(), e.getMessage());
                if (!retries.continuesAfterFailure(job.isAlive(), System.nanoTime())) {
                    pumps.abandon(record, () -> start(record, job));
                    return;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /** Asks the nodes with the streams of a job to free it. Waits at most 5 s until the job has no relay any more. */
    void free(String jobId) {
        List<String> nodes = pumps.snapshot(jobId).relays().stream()
                .map(Relay::node)
                .distinct()
                .toList();
        for (String node : nodes) {
            try (JobLink link = context.connect(node)) {
                JobMessage unusedDone = link.ask(new JobMessage.Free(jobId), JobMessage.Done.class);
            } catch (IOException e) {
                LOG.debug("{} does not free job {}: {}", node, jobId, e.getMessage());
            }
        }
        long deadline = System.nanoTime() + FREE_TIMEOUT.toNanos();
        while (!nodes.isEmpty() && !pumps.snapshot(jobId).relays().isEmpty() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(FREE_POLL_NANOS);
        }
    }

    /** Serves the caller's end of a relay. An earlier connection ends first, because it would take packets. */
    void serve(JobLink link, String relayId) throws IOException {
        Service service = new Service(link, new CompletableFuture<>());
        Service earlier = servicesByRelay.put(relayId, service);
        try {
            if (earlier != null) {
                earlier.link().stream().cut();
                earlier.end().join();
            }
            Optional<PumpRecord> record = pumps
                    .find(pump -> !pump.isAtJob() && pump.relayId().equals(relayId))
                    .stream()
                    .findFirst();
            carry(link, record);
            record.ifPresent(ended -> {
                ended.process().awaitEnd(EXIT_TIMEOUT_MILLIS);
                pumps.drop(ended::equals);
            });
        } finally {
            servicesByRelay.remove(relayId, service);
            service.end().complete(true);
        }
    }

    /** Returns when one pump no longer needs the other, and both nodes know this. */
    private void carry(JobLink link, Optional<PumpRecord> record) throws IOException {
        try (Pump pump = new Pump(record.map(PumpRecord::process).orElse(ProcessId.NONE))) {
            pump.order(Pump.Order.CONNECTED);
            while (true) {
                Optional<byte[]> outgoing = pump.receive();
                Optional<byte[]> incoming = link.receivePacket(false);
                boolean hasEnded = outgoing.filter(Pump::isLast).isPresent();
                // A pump that has ended its relay does not move with the job.
                if (record.filter(own -> own.isAtJob() && !(hasEnded && pumps.has(own.process())))
                        .isPresent()) {
                    requireSettledJob(record.get());
                }
                incoming.ifPresent(pump::send);
                if (incoming.filter(Pump::isLast).isPresent()) {
                    link.sendPacket(incoming.get());
                    return;
                }
                if (outgoing.isPresent()) {
                    link.sendPacket(outgoing.get());
                } else if (incoming.isEmpty()) {
                    FileCalls.awaitEvents(link.stream().socket().fd(), pump.fd(), -1);
                }
                if (hasEnded) {
                    while (!Pump.isLast(link.receivePacket(true).orElseThrow())) {}
                    return;
                }
            }
        }
    }

    /** The end of a job's old copy must not pass for the end of its streams. */
    private void requireSettledJob(PumpRecord record) throws IOException {
        if (!handovers
                .betweenMoves(record.jobId(), MOVE_TIMEOUT, () -> pumps.has(record.process()))
                .orElse(false)) {
            throw new IOException("the job is moving or has left");
        }
    }
}
