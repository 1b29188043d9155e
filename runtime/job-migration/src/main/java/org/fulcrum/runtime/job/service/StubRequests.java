package org.fulcrum.runtime.job.service;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.image.FileContent;
import org.fulcrum.runtime.job.move.Handovers;
import org.fulcrum.runtime.job.move.JobContext;
import org.fulcrum.runtime.job.move.JobLink;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.move.MoveOutcome;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.job.scratch.ScratchListing;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileDigest;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.log.Failures;

/** Answers the first home of a job that has moved to this node. Thread-safe. */
record StubRequests(JobContext context, Handovers handovers, MoveRecords records) {
    /** Status of a job that has died with its keeper or its machine: exit status 69, as for {@code --home best}. */
    static final int LOST = 69 << Byte.SIZE;

    private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(20);

    /** A child often ends just after the first process, as in {@code exec > >(gzip >out)}. The return waits for it. */
    private static final int SURVIVORS_TIMEOUT_MILLIS = 2_000;

    private static final long STATUS_POLL_NANOS = 2_000_000;

    /** A signal to a frozen copy would be lost with that copy, so the signal waits for the end of a move. */
    JobMessage signal(JobMessage.Signal signal) throws IOException {
        return betweenMoves(signal.jobId(), last -> {
            last.filter(record -> record.state().runs() && record.firstProcess().isAlive())
                    .ifPresent(record -> deliver(record.job(), signal));
            return elsewhere(last).orElse(new JobMessage.Done());
        });
    }

    private <T> T betweenMoves(String jobId, Function<Optional<MoveRecord>, T> work) throws IOException {
        return handovers
                .betweenMoves(jobId, MOVE_TIMEOUT, () -> work.apply(records.lastOf(jobId)))
                .orElseThrow(() -> new IOException("the job is moving"));
    }

    private static Optional<JobMessage> elsewhere(Optional<MoveRecord> last) {
        return last.isPresent() && last.get().state().runs()
                ? Optional.empty()
                : Optional.of(
                        new JobMessage.Elsewhere(last.map(MoveRecord::peer).orElse("")));
    }

    private void deliver(Job job, JobMessage.Signal signal) {
        long group = Kernel.call(Nr.GETPGID, job.firstPid());
        context.home().members(job).stream()
                .filter(pid -> pid == job.firstPid() || signal.toGroup() && Kernel.call(Nr.GETPGID, pid) == group)
                .filter(pid -> job.uid() == 0 || ProcFs.realId(pid, "Uid").equals(Optional.of(job.uid())))
                .sorted(Comparator.comparingLong(
                        pid -> pid == job.firstPid() ? 0 : 1)) // a shell must not see its child die first
                .forEach(pid -> Signals.send(pid, signal.signal()));
    }

    /** Returns when the job has ended or left, or when the first home has closed the connection. */
    void awaitEnd(JobLink link, String jobId) throws IOException {
        int socket = link.stream().socket().fd();
        while (FileCalls.events(socket) == 0) {
            Optional<MoveRecord> last = betweenMoves(jobId, found -> found);
            Optional<JobMessage> elsewhere = elsewhere(last);
            if (elsewhere.isPresent()) {
                link.send(elsewhere.get());
                return;
            }
            MoveRecord arrival = last.orElseThrow();
            // The copy of a job that has just left ends too.
            if (!arrival.firstProcess().exists() && records.lastOf(jobId).equals(last)) {
                if (arrival.job().isProtected()
                        && records.waitStatus(arrival).isEmpty()
                        && context.home().endOf(jobId).isEmpty()) {
                    link.send(new JobMessage.Elsewhere("")); // the job restarts
                    return;
                }
                context.pumps().flush(jobId, () -> FileCalls.events(socket) == 0);
                reportEnd(link, arrival);
                return;
            }
            try (DescriptorPool pool = new DescriptorPool()) {
                int process = pool.add(arrival.firstProcess().open());
                FileCalls.awaitEvents(socket, process, process < 0 ? 0 : -1);
                LockSupport.parkNanos(STATUS_POLL_NANOS);
            }
        }
    }

    /**
     * Returns when the last process of an ended job has ended too, or when the first home has closed the connection.
     */
    void awaitSurvivors(JobLink link, String jobId) throws IOException {
        MoveRecord arrival = records.lastOf(jobId)
                .filter(record -> record.state().runs())
                .orElseThrow(() -> new IOException("the job has not ended on " + context.self()));
        int socket = link.stream().socket().fd();
        try (DescriptorPool pool = new DescriptorPool()) {
            int keeper = pool.add(arrival.copy().keeper().open());
            FileCalls.awaitEvents(socket, keeper, keeper < 0 ? 0 : -1);
        }
        if (FileCalls.events(socket) == 0) {
            reportEnd(link, arrival);
        }
    }

    /** Removes the files only when the first home has confirmed that it has their last state. */
    private void reportEnd(JobLink link, MoveRecord arrival) throws IOException {
        boolean hasSurvivors = !arrival.copy().keeper().awaitEnd(SURVIVORS_TIMEOUT_MILLIS);
        Map<String, String> places = arrival.scratchPlaces(context.home().scratchDirectories());
        // The first home may read large files between two messages.
        link.stream().socket().timeout(0);
        link.stream().socket().peerTimeout(JobLink.STEP_TIMEOUT_MILLIS);
        try (UserAgent agent = context.agentOf(arrival.user(), 0)) {
            JobMessage.Ended end = describeEnd(records.waitStatus(arrival).orElse(LOST), agent, places, hasSurvivors);
            link.send(end);
            if (!end.failure().isEmpty()) {
                return;
            }
            while (link.receive(JobMessage.class) instanceof JobMessage.Fetch fetch) {
                Optional<String> unusedDigest =
                        FileContent.writeScratch(link, "", agent, placeOf(fetch.path(), places));
            }
        }
        if (!hasSurvivors) {
            MoveOutcome.removeScratch(context, arrival);
        }
    }

    private static JobMessage.Ended describeEnd(
            int status, UserAgent agent, Map<String, String> places, boolean hasSurvivors) {
        try {
            ScratchListing listing = new ScratchListing(agent);
            places.forEach(listing::add);
            if (!listing.unreadable().isEmpty()) {
                throw new IllegalStateException(
                        "the job's user may not search " + listing.unreadable().getFirst());
            }
            FileDigest.Reader digests = new FileDigest.Reader();
            List<ScratchEntry> entries =
                    ScratchEntry.withDigests(listing.entries(), path -> digests.of(agent, placeOf(path, places)));
            return new JobMessage.Ended(status, List.copyOf(places.keySet()), entries, hasSurvivors, "");
        } catch (IllegalStateException | KernelException e) {
            return new JobMessage.Ended(status, List.of(), List.of(), false, Failures.describe(e));
        }
    }

    private static String placeOf(String path, Map<String, String> places) {
        String directory = places.keySet().stream()
                .filter(scratch -> FileCalls.isIn(path, scratch))
                .findFirst()
                .orElseThrow();
        return places.get(directory) + path.substring(directory.length());
    }
}
