package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.runtime.job.JobParticipant;
import org.fulcrum.runtime.job.TcpSockets;
import org.fulcrum.runtime.job.caller.Stub;
import org.fulcrum.runtime.job.copy.FrozenCopy;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resumes or drops this node's copy of a job, as a final record says. A later runtime may repeat this. */
public record MoveOutcome(JobContext context, MoveRecords records, MoveRecord record, FrozenCopy copy) {
    private static final Logger LOG = LoggerFactory.getLogger(MoveOutcome.class);
    private static final int EXIT_TIMEOUT_MILLIS = 10_000;

    /** Leaves a copy that must run frozen, until {@link #resume}. */
    void carryOut() throws IOException {
        switch (record.state()) {
            case KEPT -> {
                dropNewPumps();
                List<ProcessId> processes = copy.processes();
                participants().run(each -> each.afterKept(processes));
            }
            case RUNNING -> arrive();
            case LEFT -> leave();
            case DISCARDED -> {
                dropNewPumps();
                dropKeeper(Optional.of(record));
                participants().run(JobParticipant::afterDiscard);
            }
            default -> throw new IllegalStateException("the move has not ended");
        }
    }

    private JobParticipants participants() {
        return JobParticipants.of(context, record);
    }

    private void dropNewPumps() {
        context.pumps().drop(pump -> pump.moveId().equals(record.moveId()));
    }

    private void arrive() throws IOException {
        context.reached(JobFaultPoint.JOB_RUNNING);
        context.home().arrived(record.job());
        List<ProcessId> processes = copy.processes();
        participants().run(each -> each.afterArrival(processes));
    }

    void resume() throws IOException {
        copy.resume(context.deputies()::resume);
        participants().run(JobParticipant::afterResume);
        if (record.state() == JobHandover.RUNNING) {
            registerProcesses();
        }
    }

    private void registerProcesses() {
        for (int pid : context.home().members(record.job())) {
            try {
                ProcessKey unusedKey =
                        context.processes().register(pid, 0, record.terms().asChange());
            } catch (OperatorException ended) {
                LOG.debug("process {} has ended just after its arrival", pid);
            }
        }
    }

    private void leave() throws IOException {
        context.reached(JobFaultPoint.JOB_LEFT);
        context.home().left(record.job(), record.peer());
        context.pumps()
                .drop(pump -> pump.isAtJob()
                        && pump.jobId().equals(record.job().id())
                        && pump.process().isAlive());
        participants().run(JobParticipant::afterDeparture);
        LateSignals signals = new LateSignals(context);
        List<JobMessage.MemberSignal> late = signals.take(record, copy);
        dropCopy();
        signals.send(record, late);
    }

    private void dropCopy() throws IOException {
        List<ProcessId> processes = copy.processes();
        TcpSockets.releasePorts(processes);
        participants().run(each -> each.beforeDrop(processes));
        processes.forEach(process -> context.managed(process.pid()).ifPresent(context.processes()::removeEnded));
        if (context.hasStub(record)) {
            List<ProcessId> others = processes.stream()
                    .filter(process -> !process.equals(record.firstProcess()))
                    .toList();
            others.forEach(process -> process.signal(SIGKILL));
            startStub();
            others.forEach(process -> process.awaitEnd(EXIT_TIMEOUT_MILLIS));
        } else if (record.job().keeperPid() == 0) {
            processes.forEach(process -> process.signal(SIGKILL));
            processes.forEach(process -> process.awaitEnd(EXIT_TIMEOUT_MILLIS));
        } else {
            dropKeeper(records.arrivalOf(record.job()));
        }
    }

    private void startStub() throws IOException {
        try {
            copy.attach(
                    record.firstProcess(),
                    process -> Stub.replace(
                            process,
                            context.programs().keeper(),
                            record.job().id(),
                            record.copy().movedSignals()));
        } catch (RuntimeException e) {
            LOG.warn(
                    LogEvent.INTERNAL_ERROR,
                    "job {} gets no stub, so its caller sees it as killed",
                    record.job().id(),
                    e);
            record.firstProcess().signal(SIGKILL);
        }
    }

    /** All processes of a job end with its keeper. */
    private void dropKeeper(Optional<MoveRecord> arrival) {
        record.copy().keeper().signal(SIGKILL);
        record.copy().keeper().awaitEnd(EXIT_TIMEOUT_MILLIS);
        arrival.ifPresent(creator -> removeScratch(context, creator));
    }

    /** Removes the scratch directories that a move has created on this node. */
    public static void removeScratch(JobContext context, MoveRecord arrival) {
        Collection<String> places =
                arrival.scratchPlaces(context.home().scratchDirectories()).values();
        if (!places.isEmpty()) {
            try (UserAgent agent = context.agentOf(arrival.user(), 0)) {
                places.forEach(place -> agent.removeTree(FileCalls.parent(place)));
            }
        }
    }
}
