package org.fulcrum.runtime.job.service;

import static org.fulcrum.runtime.abi.OpenFlags.O_APPEND;
import static org.fulcrum.runtime.abi.OpenFlags.O_NOCTTY;
import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGHUP;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.caller.ShutdownSignals;
import org.fulcrum.runtime.job.caller.Stub;
import org.fulcrum.runtime.job.copy.InPlace;
import org.fulcrum.runtime.job.move.JobContext;
import org.fulcrum.runtime.job.move.JobLink;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.job.scratch.ReturnState;
import org.fulcrum.runtime.job.scratch.ScratchReturn;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread at the first home of a job, which connects the job's stub with the job's present home. */
final class StubLink {
    private static final Logger LOG = LoggerFactory.getLogger(StubLink.class);
    private static final long RETRY_NANOS = 1_000_000_000;
    private static final int MAX_LATER_FAILURES = 3_600;

    private final JobContext context;
    private MoveRecord departure;
    private final ShutdownSignals shutdown;
    private final String jobId;
    private final MoveRecords records;
    private String home;

    StubLink(JobContext context, MoveRecords records, MoveRecord departure, ShutdownSignals shutdown) {
        this.records = records;
        this.context = context;
        this.departure = departure;
        this.shutdown = shutdown;
        jobId = departure.job().id();
        home = awaitsSurvivors() ? departure.copy().survivorsHome() : departure.peer();
    }

    /** Returns whether processes have outlived the first process, so that the files must return again. */
    boolean awaitsSurvivors() {
        return !departure.copy().survivorsHome().isEmpty();
    }

    /** Returns when the job or the stub has ended. */
    void run() {
        try (Stub stub = new Stub(departure.firstProcess())) {
            boolean ended = false;
            while (!ended) {
                try {
                    ended = context.home().isStored(jobId)
                            ? sleepWhileStored(stub)
                            : stub.hasEnded() ? relayLoss() : follow(stub);
                } catch (IOException | RuntimeException e) {
                    LOG.debug("the stub of job {} cannot reach {}: {}", jobId, home, e.getMessage());
                    LockSupport.parkNanos(RETRY_NANOS);
                    home = context.home().isStored(jobId)
                            ? Job.STORAGE
                            : context.home().locate(jobId).orElse(home);
                }
            }
        } catch (KernelException gone) {
            LOG.debug("the stub of job {} has ended", jobId);
        }
    }

    /**
     * Returns whether the stub has ended. A stored job outlives its caller's terminal, and the stub itself. Other
     * signals wait until the job resumes.
     */
    private boolean sleepWhileStored(Stub stub) {
        LockSupport.parkNanos(RETRY_NANOS);
        while (stub.nextReport().filter(report -> report.signal() == SIGHUP).isPresent()) {
            stub.removeReport();
        }
        return stub.hasEnded();
    }

    private boolean relayLoss() throws IOException {
        return home.equals(Job.STORAGE)
                || shutdown.mayHaveSent(SIGKILL, 0, false)
                || deliver(new JobMessage.Signal(jobId, SIGKILL, true));
    }

    /** Returns whether the job has ended. */
    private boolean follow(Stub stub) throws IOException {
        try (JobLink link = context.connect(home)) {
            link.send(new JobMessage.AwaitEnd(jobId));
            int socket = link.stream().socket().fd();
            while (FileCalls.events(socket) == 0) {
                if (stub.hasEnded() || !relaySignal(stub)) {
                    return false;
                }
                FileCalls.awaitEvents(socket, stub.fd(), -1);
            }
            JobMessage answer = link.receive(JobMessage.class);
            if (isFromHome(answer) && answer instanceof JobMessage.Ended end) {
                finish(stub, link, end);
                return true;
            }
            return false;
        }
    }

    /** Returns false if the job has a new home. */
    private boolean relaySignal(Stub stub) throws IOException {
        Optional<Stub.Report> next = stub.nextReport();
        if (next.isPresent()) {
            Stub.Report report = next.get();
            boolean isFromOwner = report.senderUid() == departure.job().uid();
            if (shutdown.mayHaveSent(report.signal(), report.senderPid(), isFromOwner)) {
                ShutdownSignals.endIfMachineStops(List.of(departure.firstProcess()));
            } else if (!deliver(new JobMessage.Signal(jobId, report.signal(), report.toGroup()))) {
                return false;
            }
            stub.removeReport();
        }
        return true;
    }

    private boolean deliver(JobMessage.Signal signal) throws IOException {
        try (JobLink link = context.connect(home)) {
            return isFromHome(link.ask(signal, JobMessage.class));
        }
    }

    private boolean isFromHome(JobMessage answer) throws IOException {
        if (answer instanceof JobMessage.Elsewhere elsewhere) {
            if (elsewhere.node().isEmpty()) {
                throw new IOException(home + " does not know the job");
            }
            home = elsewhere.node();
            return false;
        }
        return true;
    }

    private void finish(Stub stub, JobLink link, JobMessage.Ended end) throws IOException {
        if (end.waitStatus() == StubRequests.LOST) {
            context.pumps().drop(pump -> pump.moveId().equals(departure.moveId()));
        }
        boolean isComplete = returnFiles(link, end, ReturnState.FAILED);
        if (isComplete && end.hasSurvivors() && !end.directories().isEmpty()) {
            store(departure.copy().withScratch(end.scratch(), home));
        }
        if (records.lastOf(jobId)
                .filter(last -> last.isInPlace() && records.waitStatus(last).isPresent())
                .isEmpty()) {
            departure.copy().inPlace().forEach(InPlace::skipOutput);
        }
        stub.end(!isComplete && end.waitStatus() == 0 ? ReturnState.FAILED_STATUS << Byte.SIZE : end.waitStatus());
        if (isComplete) {
            confirm(link);
        }
    }

    /** Without the record, only a later runtime lacks the facts. */
    private void store(MoveRecord.Copy facts) {
        departure = departure.with(departure.job(), facts);
        try {
            records.store(departure);
        } catch (IOException e) {
            LOG.warn(LogEvent.FILE_ERROR, "cannot record the return of the files of job {}: {}", jobId, e.getMessage());
        }
    }

    private void confirm(JobLink link) {
        try {
            link.send(new JobMessage.Done());
        } catch (IOException e) {
            LOG.debug("{} keeps the scratch files of job {}: {}", home, jobId, e.getMessage());
        }
    }

    /**
     * Follows {@link #run}, also in a later runtime. Returns the files once more when the processes that have outlived
     * the first one have ended.
     */
    void returnLaterChanges() {
        for (int failures = 0; awaitsSurvivors() && failures < MAX_LATER_FAILURES; failures++) {
            try (JobLink link = context.connect(home)) {
                link.stream().socket().timeout(0);
                link.stream().socket().peerTimeout(JobLink.STEP_TIMEOUT_MILLIS);
                JobMessage.Ended end = link.ask(new JobMessage.AwaitSurvivors(jobId), JobMessage.Ended.class);
                boolean isComplete = returnFiles(link, end, ReturnState.INCOMPLETE);
                store(departure.copy().withScratch(end.scratch(), ""));
                if (isComplete) {
                    confirm(link);
                }
                return;
            } catch (IOException | RuntimeException e) {
                LOG.debug("cannot wait for the last processes of job {} on {}: {}", jobId, home, e.getMessage());
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
        if (awaitsSurvivors()) {
            store(departure.copy().withScratch(List.of(), ""));
            report(
                    ReturnState.INCOMPLETE,
                    "later changes to its scratch files stay on " + home + ", which does not answer");
        }
    }

    /** Returns whether all files have arrived. Throws if the connection fails, so that the caller tries again. */
    private boolean returnFiles(JobLink link, JobMessage.Ended end, String stateAfterFailure) throws IOException {
        MoveRecord.Copy before = awaitsSurvivors() ? departure.copy() : records.lastWithScratch(departure);
        ScratchReturn.LostRun lostRun =
                new ScratchReturn.LostRun(departure.job().startedMillis(), before.crashMillis());
        ScratchReturn.Outcome outcome;
        try (UserAgent agent = context.agentOf(departure.user(), 0)) {
            List<String> roots = end.directories().stream()
                    .filter(context.home().scratchDirectories()::contains)
                    .toList();
            outcome = end.failure().isEmpty()
                    ? new ScratchReturn(agent, (path, fd) -> fetch(link, path, fd), jobId)
                            .apply(before.scratch(), end.scratch(), roots, lostRun)
                    : ScratchReturn.Outcome.failed(end.failure());
        } catch (RuntimeException | JobLink.PeerFailed e) {
            outcome = ScratchReturn.Outcome.failed(Failures.describe(e));
        }
        if (!outcome.failures().isEmpty()) {
            report(
                    stateAfterFailure,
                    "its scratch files stay on " + home + ", because some could not return to " + context.self() + ": "
                            + JobFindings.some(outcome.failures()));
            return false;
        }
        reportDifferences(outcome);
        return true;
    }

    private void reportDifferences(ScratchReturn.Outcome outcome) {
        List<String> texts = new ArrayList<>();
        if (!outcome.conflicts().isEmpty()) {
            texts.add("files of the same names have changed on " + context.self()
                    + " or have not moved with the job, so its versions are " + JobFindings.some(outcome.conflicts()));
        }
        if (!outcome.displaced().isEmpty()) {
            texts.add("some of its files had other endings on " + context.self()
                    + " before its restart; those versions are " + JobFindings.some(outcome.displaced()));
        }
        if (!outcome.undeleted().isEmpty()) {
            texts.add("it has removed files that its user cannot remove on " + context.self() + ": "
                    + JobFindings.some(outcome.undeleted()));
        }
        if (!texts.isEmpty()) {
            report(
                    outcome.conflicts().isEmpty() && outcome.displaced().isEmpty()
                            ? ReturnState.INCOMPLETE
                            : ReturnState.RENAMED,
                    String.join("; ", texts));
        }
    }

    private static boolean fetch(JobLink link, String path, int fd) throws IOException {
        link.send(new JobMessage.Fetch(path));
        try {
            return link.readFile("", fd);
        } catch (KernelException e) {
            link.skipRestOfFile();
            throw e;
        }
    }

    /**
     * Informs the job's owner through the list of jobs and the job's standard error, and the administrator through the
     * log.
     */
    private void report(String state, String bytes) {
        String text = PlainText.ofBytes(bytes);
        LOG.warn(LogEvent.FILE_ERROR, "job {} has ended; {}", jobId, text);
        store(departure.copy().with(new ReturnState(state, context.self(), text)));
        try {
            if (!departure.copy().errorFile().isEmpty()) {
                appendToErrorFile(
                        ("fulcrum: job " + jobId + " has ended; " + text + "\n").getBytes(StandardCharsets.UTF_8));
            }
        } catch (RuntimeException e) {
            LOG.warn(LogEvent.FILE_ERROR, "cannot report this to the owner of job {}: {}", jobId, e.getMessage());
        }
    }

    private void appendToErrorFile(byte[] line) {
        try (UserAgent agent = context.agentOf(departure.user(), 0)) {
            long fd = agent.call(Nr.OPEN, departure.copy().errorFile(), O_WRONLY | O_APPEND | O_NONBLOCK | O_NOCTTY);
            agent.call(Nr.WRITE, fd, line, line.length);
            agent.call(Nr.CLOSE, fd);
        }
    }
}
