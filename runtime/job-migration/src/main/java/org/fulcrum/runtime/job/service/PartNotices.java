package org.fulcrum.runtime.job.service;

import java.io.IOException;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import org.fulcrum.runtime.job.ErrorOutput;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.family.MemberChecks;
import org.fulcrum.runtime.job.move.Handovers;
import org.fulcrum.runtime.job.move.JobContext;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.network.PartNetwork;
import org.fulcrum.runtime.job.network.UnreachableServers;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.work.SystemWork;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns a job once, in the standard error of its first process, that no client reaches its server. Each part reports
 * its servers to the first part. Thread-safe.
 */
final class PartNotices {
    private static final Logger LOG = LoggerFactory.getLogger(PartNotices.class);

    private final JobContext context;
    private final Handovers handovers;

    /** The networks whose parts have reported a server, or have written the warning. */
    private final Set<PartNetwork> done = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** Sends a message to the first part of a job. */
    interface FirstPart {
        JobMessage ask(JobMessage message) throws IOException;
    }

    PartNotices(JobContext context, Handovers handovers) {
        this.context = context;
        this.handovers = handovers;
    }

    /**
     * Returns the check for a part, which the caller repeats. If the part has a server already, its previous home or an
     * earlier runtime has reported that server.
     */
    Runnable checkFor(PartNetwork network, FirstPart first) {
        Job job = network.job();
        UnreachableServers servers =
                new UnreachableServers(network, () -> context.home().members(job));
        if (servers.hasSuspect()) {
            done.add(network);
        }
        return () -> {
            if (!done.contains(network)) {
                servers.check()
                        .ifPresent(port -> SystemWork.INSTANCE.start(
                                "notice for " + job.id(), () -> report(network, port, first)));
            }
        };
    }

    /** After a failure, the next check reports the server again. */
    private void report(PartNetwork network, int port, FirstPart first) {
        Job job = network.job();
        JobMessage.Listens report = new JobMessage.Listens(
                job.idOfPart(0), job.parts().get(job.position()).hostName(), port);
        try {
            if (job.position() == 0) {
                Optional<JobMessage> unusedAnswer = answer(report);
            } else if (first.ask(report) instanceof JobMessage.Done) {
                done.add(network);
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot warn job {} about its port {}: {}", job.label(), port, e.getMessage());
        }
    }

    /** Returns empty if the first part does not run on this node. Writes with the rights of the job's user. */
    Optional<JobMessage> answer(JobMessage.Listens report) throws IOException {
        PartNetwork network = context.networks().ofRunning(report.jobId()).orElse(null);
        if (network == null || done.contains(network)) {
            return Optional.ofNullable(network).map(_ -> new JobMessage.Done());
        }
        Job job = network.job();
        String line = "fulcrum: the job listens on TCP port " + report.port() + " of " + report.host()
                + ", but clients outside its job network cannot connect; if they must, "
                + context.home().batchSystemOf(job).withoutNetwork()
                + "\n";
        try (ErrorOutput errors = new ErrorOutput(
                context.agentOf(MemberChecks.userOf(job.firstPid()), 0),
                new ProcessId(job.firstPid(), job.firstStartTicks()))) {
            if (handovers.ofJob(job.id()).isPresent()) {
                throw new IOException("the job is migrating"); // the output of a stored job must not change
            }
            if (done.add(network)) {
                errors.write(line);
            }
        }
        return Optional.of(new JobMessage.Done());
    }
}
