package org.fulcrum.runtime.move.job;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.job.Stub;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread at the first home of a job, which connects the job's stub with the job's present home. */
final class StubLink {
    private static final Logger LOG = LoggerFactory.getLogger(StubLink.class);
    private static final long RETRY_NANOS = 1_000_000_000;

    /** Exit status 74, as for relayed output that cannot be written. */
    private static final int FILES_NOT_COPIED = 74 << Byte.SIZE;

    private final JobContext context;
    private final MoveRecord departure;
    private final ShutdownSignals shutdown;
    private final String jobId;
    private String home;

    StubLink(JobContext context, MoveRecord departure, ShutdownSignals shutdown) {
        this.context = context;
        this.departure = departure;
        this.shutdown = shutdown;
        jobId = departure.job().id();
        home = departure.peer();
    }

    /** Returns when the job or the stub has ended. */
    void run() {
        try (Stub stub = new Stub(departure.firstProcess())) {
            boolean ended = false;
            while (!ended) {
                try {
                    ended = stub.hasEnded() ? relayLoss() : follow(stub);
                } catch (IOException | RuntimeException e) {
                    LOG.debug("the stub of job {} cannot reach {}: {}", jobId, home, e.getMessage());
                    LockSupport.parkNanos(RETRY_NANOS);
                    home = context.home().locate(jobId).orElse(home);
                }
            }
        } catch (KernelException gone) {
            LOG.debug("the stub of job {} has ended", jobId);
        }
    }

    private boolean relayLoss() throws IOException {
        return shutdown.mayHaveSent(SIGKILL, 0, false) || deliver(new JobMessage.Signal(jobId, SIGKILL, true));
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

    /** Returns false if the job has another home. */
    private boolean relaySignal(Stub stub) throws IOException {
        Optional<Stub.Report> next = stub.nextReport();
        if (next.isPresent()) {
            Stub.Report report = next.get();
            if (!shutdown.mayHaveSent(
                            report.signal(),
                            report.senderPid(),
                            report.senderUid() == departure.job().uid())
                    && !deliver(new JobMessage.Signal(jobId, report.signal(), report.toGroup()))) {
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
        try (UserAgent agent = context.agentOf(departure.user(), 0)) {
            new ScratchReturn(link, agent, departure).copy(end, context.home().scratchDirectories());
        } catch (RuntimeException | JobLink.PeerFailed e) {
            LOG.warn(LogEvent.FILE_ERROR, "the scratch files of job {} stay on {}: {}", jobId, home, e.getMessage());
            stub.end(end.waitStatus() == 0 ? FILES_NOT_COPIED : end.waitStatus());
            return;
        }
        stub.end(end.waitStatus());
        link.send(new JobMessage.Done());
    }
}
