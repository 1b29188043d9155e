package org.fulcrum.runtime.job.copy;

import static org.fulcrum.runtime.abi.FileControl.F_GETFD;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.capture.CaptureSequence;
import org.fulcrum.runtime.capture.StoppedProcess;
import org.fulcrum.runtime.job.container.RunningStarter;
import org.fulcrum.runtime.job.examination.JobInventory;
import org.fulcrum.runtime.job.family.HelperSettings;
import org.fulcrum.runtime.job.family.MemberSettings;
import org.fulcrum.runtime.job.family.MemberSettingsCalls;
import org.fulcrum.runtime.job.holding.MemberFiles;
import org.fulcrum.runtime.job.image.ImageWriter;
import org.fulcrum.runtime.job.image.JobImage;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.deputy.DeputyCapture;
import org.fulcrum.runtime.linux.deputy.HomeProcess;
import org.fulcrum.runtime.linux.memory.PageRound;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.linux.pages.PageSelection;
import org.fulcrum.runtime.linux.state.ThreadTimers;
import org.fulcrum.runtime.linux.state.UsageReader;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.MemoryPeaks;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.Vma;
import org.jspecify.annotations.Nullable;

/** A process of a job at its old home, from its freeze until its pages are sent. */
public final class FrozenMember implements ImageWriter.Member {
    private final int pid;
    private final HomeProcess.CrashRecord record;
    private final Runnable sealMailbox;
    private final HomeProcess frozen;
    private final ProcessId id;
    private final Optional<StayingBody> body;
    private @Nullable ProcessImage captured;
    private byte[] realTimer = new byte[0];
    private List<byte[]> movedSignals = List.of();

    private record StayingBody(int slots, byte[] offer) {}

    /** Freezes a process. {@link #capture} runs {@code sealMailbox}. */
    public FrozenMember(int pid, HomeProcess.CrashRecord record, Runnable sealMailbox) {
        this(ProcessId.of(pid), HomeProcess.freeze(pid, record), record, sealMailbox, Optional.empty());
    }

    private FrozenMember(
            ProcessId id,
            HomeProcess frozen,
            HomeProcess.CrashRecord record,
            Runnable sealMailbox,
            Optional<StayingBody> body) {
        this.id = id;
        pid = id.pid();
        this.frozen = frozen;
        this.record = record;
        this.sealMailbox = sealMailbox;
        this.body = body;
    }

    /** Takes a stopped deputy with this many slots, whose body and mailbox stay on their host. */
    public static FrozenMember ofDeputy(
            ProcessId id, HomeProcess deputy, HomeProcess.CrashRecord record, int slots, byte[] bodyOffer) {
        return new FrozenMember(id, deputy, record, () -> {}, Optional.of(new StayingBody(slots, bodyOffer)));
    }

    /** Returns the means to claim the body of a deputy; empty for any other process. */
    byte[] bodyOffer() {
        return body.map(StayingBody::offer).orElse(new byte[0]);
    }

    @Override
    public int pid() {
        return pid;
    }

    public ProcessId id() {
        return id;
    }

    /** Returns the registers with which the first thread has stopped; empty for a deputy. */
    public Optional<Registers> mainThread() {
        return frozen.mainThread();
    }

    /** Returns the siginfos of the signals that {@link #capture} has found. */
    public List<byte[]> movedSignals() {
        return movedSignals;
    }

    /** Captures the process. All processes of the job must be frozen, because they send signals to each other. */
    public CapturedProcess capture(MemberFiles files, PageSelection.Selector selector) {
        MemoryPeaks peaks = UsageReader.peaks(pid);
        StoppedProcess process = new StoppedProcess() {
            @Override
            public int localPid() {
                return pid;
            }

            @Override
            public ProcessImage readImage() {
                return readWithSignals();
            }

            @Override
            public ProcessImage forTarget(ProcessImage actual) {
                return actual;
            }

            @Override
            public List<Vma> withContent(ProcessImage actual, ProcessImage forTarget) {
                return files.withFileNumbers(
                        actual.mappings().stream().filter(v -> !v.mailbox()).toList());
            }

            @Override
            public void sealMailbox() {
                sealMailbox.run();
            }

            @Override
            public ProcessUsage usage(ProcessImage image) {
                return frozen.usage()
                        .withPeaks(peaks)
                        .plus(frozen.usedAway(image).orElse(ProcessUsage.NONE));
            }
        };
        return CaptureSequence.capture(process, _ -> List.of(), selector);
    }

    /** Captures a starter of Apptainer, instead of {@link #capture}. Reads none of its memory. */
    JobImage.Starter captureStarter(RunningStarter found, JobInventory inventory) {
        List<Integer> signals =
                readWithSignals().allPending().map(SignalInfo::signal).toList();
        return new JobImage.Starter(
                inventory.pidInJob(pid),
                inventory.pidInJob(found.program()),
                found.session().isPresent(),
                inventory.filesOf(pid),
                signals,
                frozen.call(MemberSettingsCalls::parentDeathSignal),
                frozen.call(HelperSettings::read));
    }

    /**
     * No deputy stays behind, so all timers and pending signals travel. The timers are read first, so that none expires
     * unseen.
     */
    private ProcessImage readWithSignals() {
        ProcessImage read = body.isPresent()
                ? frozen.call(process -> DeputyCapture.read(process, body.get().slots()))
                : frozen.capture(record);
        captured = read;
        realTimer = frozen.call(MemberSettingsCalls::readRealTimer);
        ProcessImage image = frozen.call(process -> read.withOpenMemory(List.of())
                .withTimers(new ThreadTimers(process).readAll())
                .withSignalsAndThreads(
                        pending(process, 0),
                        read.threads().stream()
                                .map(t -> t.withPending(pending(process, t.tid())))
                                .toList()));
        movedSignals = image.allPending().toList();
        return image;
    }

    /** Returns the caught and the queued signals of a thread, or with the tid 0 those of the process. */
    private static List<byte[]> pending(TracedProcess process, int tid) {
        List<byte[]> signals = new ArrayList<>();
        process.stash().stream().filter(signal -> signal.tid() == tid).forEach(signal -> signals.add(signal.info()));
        signals.addAll(process.ptrace().pendingSignals(tid == 0 ? process.pid() : process.hostTid(tid), tid == 0));
        return signals;
    }

    /** Returns the siginfos of the signals that are pending now, for the process and for its threads. */
    public List<byte[]> pendingSignals() {
        return frozen.call(process -> Stream.concat(Stream.of(0), process.threads().stream())
                .flatMap(tid -> pending(process, tid).stream())
                .toList());
    }

    /** Must follow {@link #capture}. */
    public MemberSettings settings() {
        return frozen.call(process -> MemberSettingsCalls.read(process, realTimer));
    }

    /** Asks the process about one of its descriptors. Must follow {@link #capture}. */
    boolean closesOnExec(int descriptor) {
        return frozen.call(process ->
                SystemCalls.in(process, process.leader()).require("fcntl", Nr.FCNTL, descriptor, F_GETFD) != 0);
    }

    @Override
    public void send(StreamSocket socket, PageRuns pages, LongConsumer progress) throws IOException {
        frozen.send(socket, new PageRound(pages, true), progress);
    }

    /** Ends the tracing. From now on, only {@code FrozenCopy} can resume the process. */
    public void leaveWaiting() {
        try (frozen) {
            boolean unusedDone = frozen.call(process -> {
                process.leaveInWaitingLoop();
                return true;
            });
        }
    }

    /** Resumes the process. A deputy waits until {@code FrozenCopy} resumes. */
    public void thaw() {
        if (body.isPresent()) {
            leaveWaiting();
            return;
        }
        try (frozen) {
            if (captured == null) {
                frozen.detach(record);
            } else {
                frozen.thaw(captured, record);
            }
        }
    }
}
