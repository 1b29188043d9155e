package org.fulcrum.runtime.move.steps;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.core.precopy.MemoryUse;
import org.fulcrum.runtime.core.precopy.RoundPlanner;
import org.fulcrum.runtime.core.residency.ResidencyMachine.State;
import org.fulcrum.runtime.linux.sys.Bandwidth;
import org.fulcrum.runtime.linux.sys.KernelFeatures;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.ManagedProcesses;
import org.fulcrum.runtime.move.rules.Admission;
import org.fulcrum.runtime.move.rules.EngineSettings;
import org.fulcrum.runtime.move.rules.Finding;
import org.fulcrum.runtime.move.rules.Limits;
import org.fulcrum.runtime.move.rules.MoveEstimate;
import org.fulcrum.runtime.move.rules.Peers;
import org.fulcrum.runtime.move.rules.Preflight;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.move.rules.WithheldCpuVariable;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.runtime.precopy.WriteSampler;

/** Checks whether a process can move, estimates the pause, and reserves a place on the target node. Thread-safe. */
public final class Examination {
    /** Min size of missing files for which a verdict has a note, in bytes. */
    private static final long NOTABLE_FILE_BYTES = 1_000_000;

    /** Min size of memory for which a verdict notes that it travels in the pause, in bytes. */
    private static final long NOTABLE_FROZEN_BYTES = 16_000_000;

    private final String nodeName;
    private final String site;
    private final CpuFeatures cpu;
    private final Peers peers;
    private final FileComparisons files;
    private final MoveEstimate estimate;
    private final LongSupplier awayCount;

    public Examination(
            EngineSettings settings,
            Peers peers,
            MoveEstimate estimate,
            FileComparisons files,
            LongSupplier awayCount) {
        this.awayCount = awayCount;
        this.files = files;
        this.nodeName = settings.nodeName();
        this.site = settings.site();
        this.cpu = settings.cpu();
        this.peers = peers;
        this.estimate = estimate;
    }

    /**
     * Result of an examination.
     *
     * @param verdict whether the process can move, with reasons
     * @param reservation answer of the target node; empty if the target node was not asked
     * @param files the mapped files that the target node may replace by its own copies
     */
    public record Result(Verdict verdict, Optional<Reservation.Reply> reservation, List<FileIdentity> files) {}

    /**
     * Returns whether a process could move to a node. If {@code node} is empty, checks only the process itself.
     *
     * @param measures whether to measure how fast the process writes, which takes 0.2 s; otherwise it is assumed to
     *     rest
     */
    public Verdict verdict(ManagedProcess process, Optional<String> node, MoveTiming timing, boolean measures)
            throws OperatorException {
        Verdict found = examine(process, node);
        ManagedProcess.Away away = process.away();
        Optional<MemoryUse> measured = !measures || !found.possible()
                ? Optional.empty()
                : away == null
                        ? Optional.of(WriteSampler.measure(List.of(process.pid())))
                        : away.link().measure();
        MemoryUse use = measured.orElseGet(() -> away == null
                ? WriteSampler.assume(List.of(process.pid()))
                : WriteSampler.assume(
                        found.estimatedBytes(), away.image().threads().size()));
        long fileBytes = away == null ? Math.max(0, found.estimatedBytes() - use.bytes()) : 0;
        List<Reason> reasons = new ArrayList<>(found.reasons());
        Preflight.frozenCopyNote(process.pid(), use).ifPresent(reasons::add);
        if (away != null && use.liveBytes() == 0 && use.bytes() >= NOTABLE_FROZEN_BYTES) {
            reasons.add(Reason.note(
                    "frozen-copy",
                    process.node() + " cannot copy this memory while the program runs; check `fulcrum doctor` there"));
        }
        MemoryUse copied = use.bytes() <= maxBytesWithoutRounds(process, node.orElse(nodeName), timing)
                ? MemoryUse.frozen(use.bytes(), use.threads())
                : use;
        return estimate.verdict(
                MoveEstimate.Subject.PROCESS, reasons, copied.plus(MemoryUse.frozen(fileBytes, 0)), 1, node, timing);
    }

    /** Returns the size up to which a process is copied in the pause. Only its source knows its present size. */
    public long maxBytesWithoutRounds(ManagedProcess process, String node, MoveTiming timing) {
        return isInSite(process.node()) && isInSite(node) && !Bandwidth.OF_NODE.isLimited()
                ? new RoundPlanner(timing.pauseMillis() / 1e3).bytesThatFitWithinSite()
                : 0;
    }

    private boolean isInSite(String node) {
        return node.equals(nodeName) || peers.isInLocalSite(node);
    }

    private Verdict examine(ManagedProcess process, Optional<String> node) throws OperatorException {
        Preflight.Findings findings = findings(process, process.state() == State.AT_HOME);
        List<Reason> reasons = new ArrayList<>(findings.reasons());
        reasons.addAll(ownKernelNotes());
        if (process.state() == State.AT_HOME) {
            Limits.ofHome(nodeName, awayCount.getAsLong()).ifPresent(reasons::add);
        }
        if (process.isPrivileged()) {
            boolean leavesSite = !isInSite(node.orElse(nodeName));
            reasons.add(privilegedReason(process, leavesSite));
            if (leavesSite) {
                return verdict(reasons, findings.bytes());
            }
        }
        if (node.isPresent() && node.get().equals(process.node())) {
            reasons.add(Finding.THERE_ALREADY.blocker("it is on " + node.get() + " already"));
        } else if (node.isPresent() && !node.get().equals(nodeName)) {
            long bytes = findings.bytes()
                    + missingFileBytes(process, node.get(), files.compare(process, node.get(), true), reasons);
            reasons.addAll(
                    reserve(process, node.get(), 0, bytes, MoveOrder.PLAIN).reasons());
            return verdict(reasons, bytes);
        }
        return verdict(reasons, findings.bytes());
    }

    /**
     * Examines a process whose move has begun. The process already counts as moving, but still runs on its old node.
     */
    public Result examineMove(ManagedProcess process, String node, long moveId, MoveOrder order)
            throws OperatorException {
        Preflight.Findings findings = findings(process, process.away() == null);
        List<Reason> reasons = new ArrayList<>(findings.reasons());
        if (process.away() == null) {
            Limits.ofHome(nodeName, awayCount.getAsLong() - 1)
                    .ifPresent(reasons::add); // the process itself counts already
        }
        ManagedProcess.Away away = process.away();
        if (away != null && !away.link().hasCommonProtocol()) {
            reasons.add(Finding.OTHER_RELEASE.blocker(
                    process.node() + " runs another release, so the program can only come home"));
        }
        if (process.wasPrivilegedAtOrder()) {
            reasons.add(privilegedReason(process, order.motive().isPresent() || !peers.isInLocalSite(node)));
        }
        if (reasons.stream().anyMatch(r -> r.severity() == Reason.Severity.BLOCKER)) {
            return new Result(verdict(reasons, findings.bytes()), Optional.empty(), List.of());
        }
        FileComparisons.Comparison compared = files.compare(process, node, true);
        long bytes = findings.bytes() + missingFileBytes(process, node, compared, reasons);
        Reservation.Reply reservation = reserve(process, node, moveId, bytes, order);
        reasons.addAll(reservation.reasons());
        return new Result(verdict(reasons, bytes), Optional.of(reservation), compared.files());
    }

    private static Reason privilegedReason(ManagedProcess process, boolean forbidsMove) {
        String text = "process " + process.pid()
                + " has more rights than its user; only an administrator may move it, and only within its site";
        return forbidsMove ? Finding.PRIVILEGED.blocker(text) : Finding.PRIVILEGED.warning(text);
    }

    /** Returns the size of the mapped files that a move adds to the memory of a process, and adds a note about them. */
    private static long missingFileBytes(
            ManagedProcess process, String node, FileComparisons.Comparison compared, List<Reason> reasons) {
        long bytes = compared.missingBytes();
        if (bytes >= NOTABLE_FILE_BYTES) {
            reasons.add(Reason.note(
                    "missing-files",
                    ByteSize.of(bytes) + " of mapped files travel too, because " + node
                            + " lacks them or has not compared them yet"));
        }
        return process.away() == null ? bytes : 0; // the size of a guest is that of its last move, files included
    }

    private Reservation.Reply reserve(ManagedProcess process, String node, long moveId, long bytes, MoveOrder order)
            throws OperatorException {
        Reservation.Cpu cpuRequest = new Reservation.Cpu(
                neededFeatures(process).words(), cpu.and(process.withheld()).words(), order.allowsCpuMismatch());
        return peers.reserve(
                node,
                new Reservation.Request(process.key(), moveId, bytes, process.uid(), cpuRequest, order.motive(), site));
    }

    /**
     * Returns the processor features that a process may have chosen to use. These are the features of the home node,
     * except those that the process is kept from using.
     */
    public CpuFeatures neededFeatures(ManagedProcess process) {
        if (process.away() == null) {
            process.setWithheld(WithheldCpuVariable.read(process.pid()));
        }
        return cpu.without(process.withheld());
    }

    private static Verdict verdict(List<Reason> reasons, long bytes) {
        return Verdict.of(reasons, bytes, 0);
    }

    /**
     * Returns a note for each feature that the home node's kernel lacks and that would make finding or sending pages
     * faster.
     */
    private List<Reason> ownKernelNotes() {
        return Admission.kernelReasons(
                nodeName,
                KernelFeatures.lacking().stream()
                        .filter(f -> f.need() == KernelFeature.Need.FASTER)
                        .toList());
    }

    private static Preflight.Findings findings(ManagedProcess process, boolean examinable) throws OperatorException {
        if (examinable) {
            return Preflight.examine(process.pid()).orElseThrow(() -> ManagedProcesses.unknownProcess(process.pid()));
        }
        long bytes = process.snapshot().lastMove().map(m -> m.bytes()).orElse(0L);
        return new Preflight.Findings(List.of(), bytes);
    }
}
