package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCONT;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGHUP;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGINT;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGQUIT;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGSTOP;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGTSTP;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGWINCH;
import static org.fulcrum.runtime.abi.SignalNumbers.SI_KERNEL;
import static org.fulcrum.runtime.abi.SignalNumbers.SI_QUEUE;
import static org.fulcrum.runtime.abi.SignalNumbers.SI_TKILL;
import static org.fulcrum.runtime.abi.SignalNumbers.SI_USER;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.caller.ShutdownSignals;
import org.fulcrum.runtime.job.copy.FrozenCopy;
import org.fulcrum.runtime.job.copy.FrozenMember;
import org.fulcrum.runtime.job.examination.JobInventory;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.proc.PidNamespace;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes on the signals that other processes have sent to a frozen job after its capture. They would be lost with the
 * old home's copy.
 */
public record LateSignals(JobContext context) {
    private static final Logger LOG = LoggerFactory.getLogger(LateSignals.class);
    private static final int MAX_TRIES = 3;
    private static final int SENDER_OFFSET = 16;

    /** A process that dies later was most likely killed to remove a copy in doubt. The job itself must survive that. */
    private static final long KILL_WINDOW_MILLIS = 10_000;

    /** The signals that a terminal sends. Timers also send signals with SI_KERNEL, but have moved with the job. */
    private static final Set<Integer> OF_TERMINAL = Set.of(SIGHUP, SIGINT, SIGQUIT, SIGTSTP, SIGCONT, SIGWINCH);

    /** Stores which signals move with the job. Must precede the commit. */
    static void noteCapture(FrozenCopy copy, List<FrozenMember> frozen, JobInventory inventory) throws IOException {
        copy.storeCapture(new FrozenCopy.Capture(
                System.currentTimeMillis(),
                frozen.stream()
                        .map(member -> new FrozenCopy.CapturedSignals(
                                member.id(), inventory.pidInJob(member.pid()), member.movedSignals()))
                        .toList()));
    }

    /** Returns the mask of the signals that move with one process. */
    static long movedWith(int pid, List<FrozenMember> frozen) {
        return frozen.stream()
                .filter(member -> member.pid() == pid)
                .flatMap(member -> member.movedSignals().stream())
                .mapToLong(info -> Signals.bit(SignalInfo.signal(info)))
                .reduce(0, (a, b) -> a | b);
    }

    /** Returns whether somebody has signalled a process that is still traced, since its capture. */
    static boolean haveArrived(List<FrozenMember> frozen) {
        return frozen.stream()
                .anyMatch(member ->
                        !newOnes(member.pendingSignals(), member.movedSignals()).isEmpty());
    }

    /**
     * Returns the late signals of a copy, except those that the stub passes on. Returns none at a second call, because
     * the caller kills the processes next.
     */
    List<JobMessage.MemberSignal> take(MoveRecord record, FrozenCopy copy) throws IOException {
        List<JobMessage.MemberSignal> late = new ArrayList<>();
        copy.takeCapture().ifPresent(capture -> {
            boolean countsDeaths = System.currentTimeMillis() - capture.millis() < KILL_WINDOW_MILLIS;
            for (FrozenCopy.CapturedSignals member : capture.members()) {
                boolean isStub = context.hasStub(record) && member.process().equals(record.firstProcess());
                if (!isStub && (countsDeaths || member.process().isAlive())) {
                    signalsOf(member, copy)
                            .forEach(info -> late.add(new JobMessage.MemberSignal(member.pidInJob(), info)));
                }
            }
        });
        return late;
    }

    private static List<byte[]> signalsOf(FrozenCopy.CapturedSignals member, FrozenCopy copy) {
        ProcessId id = member.process();
        if (!id.isAlive()) {
            return List.of(infoOf(SIGKILL));
        }
        List<byte[]> pending = new ArrayList<>();
        if (ProcFs.state(id.pid()).equals(Optional.of('T'))) {
            pending.add(infoOf(SIGSTOP));
        }
        if (ProcFs.pendingSignalMask(id.pid()) != 0) {
            try {
                copy.attach(id, process -> {
                    pending.addAll(process.ptrace().pendingSignals(id.pid(), true));
                    pending.addAll(process.ptrace().pendingSignals(id.pid(), false));
                    process.leaveInWaitingLoop();
                });
            } catch (IOException | RuntimeException e) {
                LOG.warn(LogEvent.MOVE_FAILED, "cannot read the last signals of process {}", id.pid(), e);
            }
        }
        return newOnes(pending, member.signals());
    }

    private static byte[] infoOf(int signal) {
        return struct(SignalInfo.BYTES).putInt(0, signal).array();
    }

    /** Returns those pending signals that have not moved, and that a process or a terminal has sent. */
    static List<byte[]> newOnes(List<byte[]> pending, List<byte[]> moved) {
        List<ByteBuffer> rest =
                new ArrayList<>(pending.stream().map(ByteBuffer::wrap).toList());
        moved.forEach(info -> rest.remove(ByteBuffer.wrap(info)));
        return rest.stream()
                .map(ByteBuffer::array)
                .filter(info -> switch (SignalInfo.code(info)) {
                    case SI_USER, SI_QUEUE, SI_TKILL -> true;
                    case SI_KERNEL -> OF_TERMINAL.contains(SignalInfo.signal(info));
                    default -> false;
                })
                .toList();
    }

    /** Sends signals to the present home of a job. A failure is only logged, because the move must end. */
    void send(MoveRecord departure, List<JobMessage.MemberSignal> late) {
        ShutdownSignals shutdown = new ShutdownSignals(context.home()::isDrained);
        Map<Integer, Boolean> isOfShutdownBySignal = new HashMap<>();
        List<JobMessage.MemberSignal> wanted = late.stream()
                .filter(signal -> !isOfShutdownBySignal.computeIfAbsent(
                        SignalInfo.signal(signal.info()),
                        number -> shutdown.mayHaveSent(number, senderOf(signal.info()), true)))
                .toList();
        String jobId = departure.job().id();
        String home = departure.peer();
        for (int attempt = 0; !wanted.isEmpty() && attempt < MAX_TRIES; attempt++) {
            try (JobLink link = context.connect(home)) {
                if (!(link.ask(new JobMessage.MemberSignals(jobId, wanted), JobMessage.class)
                        instanceof JobMessage.Elsewhere next)) {
                    return;
                }
                home = next.node();
            } catch (IOException | RuntimeException e) {
                LOG.debug("cannot send the last signals of job {} to {}", jobId, home, e);
            }
        }
        if (!wanted.isEmpty()) {
            LOG.warn(
                    LogEvent.MOVE_FAILED,
                    "{} signals to job {} are lost, because {} does not answer",
                    wanted.size(),
                    jobId,
                    home);
        }
    }

    /** The kernel shows 0 for a sender outside the job's namespace. Such a sender does not count as pid 1. */
    private static int senderOf(byte[] info) {
        int pid = ByteBuffer.wrap(info).order(ByteOrder.LITTLE_ENDIAN).getInt(SENDER_OFFSET);
        return pid == 0 ? Integer.MAX_VALUE : pid;
    }

    /** Delivers signals at the new home. If the job is frozen again, its next move passes them on in the same way. */
    public JobMessage deliver(JobMessage.MemberSignals signals, MoveRecords records) {
        Optional<MoveRecord> last = records.lastOf(signals.jobId());
        if (last.isEmpty() || !last.get().state().runs()) {
            return new JobMessage.Elsewhere(last.map(MoveRecord::peer).orElse(context.self()));
        }
        Job job = last.get().job();
        Map<Integer, Integer> localPids = new HashMap<>();
        context.home().members(job).stream()
                .filter(pid -> job.uid() == 0 || ProcFs.realId(pid, "Uid").equals(Optional.of(job.uid())))
                .forEach(pid -> localPids.put(PidNamespace.idSeenBy(job.keeperPid(), pid), pid));
        for (JobMessage.MemberSignal signal : signals.signals()) {
            Integer pid = localPids.get(signal.pidInJob());
            int number = SignalInfo.signal(signal.info());
            if (pid != null && SignalInfo.code(signal.info()) == SI_QUEUE) {
                RUNTIME.call(Nr.RT_SIGQUEUEINFO, pid, number, signal.info());
            } else if (pid != null) {
                Signals.send(pid, number);
            }
        }
        return new JobMessage.Done();
    }
}
