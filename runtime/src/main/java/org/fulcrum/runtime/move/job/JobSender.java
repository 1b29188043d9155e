package org.fulcrum.runtime.move.job;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.deputy.HomeProcess;
import org.fulcrum.runtime.linux.inventory.JobInventory;
import org.fulcrum.runtime.linux.inventory.JobScope;
import org.fulcrum.runtime.linux.inventory.UsedFile;
import org.fulcrum.runtime.linux.job.FrozenMember;
import org.fulcrum.runtime.linux.job.ProcessId;
import org.fulcrum.runtime.linux.job.SegmentCalls;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.linux.pages.PageSelection;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.SignalInfo;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.job.JobFile;
import org.fulcrum.runtime.platform.job.JobImage;
import org.fulcrum.runtime.platform.job.MemberFiles;
import org.fulcrum.runtime.platform.job.Relay;
import org.fulcrum.runtime.platform.job.ScratchEntry;
import org.fulcrum.runtime.platform.job.Segment;
import org.fulcrum.runtime.wire.ImageCodec;

/** Captures the frozen processes of a job, and sends them with their files. */
final class JobSender {
    private final JobLink link;
    private final UserAgent agent;
    private final JobExamination.Result found;
    private final JobInventory inventory;
    private final JobPrecopy precopy;
    private final boolean isStaged;
    private final List<Captured> members;
    private final Map<String, String> scratchDigests = new HashMap<>();

    private record Captured(FrozenMember frozen, CapturedProcess process, JobImage.Member member) {}

    JobSender(
            JobLink link, UserAgent agent, JobExamination.Result found, List<FrozenMember> frozen, JobPrecopy precopy) {
        this.precopy = precopy;
        this.link = link;
        this.agent = agent;
        this.found = found;
        inventory = found.inventory();
        isStaged = precopy.isUsableFor(inventory, frozen);
        try (MemberWorkers workers = new MemberWorkers(Runtime.getRuntime().availableProcessors())) {
            members = workers.map(frozen, this::capture);
        }
    }

    private Captured capture(FrozenMember member) {
        MemberFiles files = inventory.filesOf(member.pid());
        CapturedProcess process = member.capture(
                files, isStaged ? precopy.selectorOf(inventory.pidInJob(member.pid())) : PageSelection.Selector.ALL);
        return new Captured(
                member, process, new JobImage.Member(inventory.pidInJob(member.pid()), member.settings(), files));
    }

    List<CapturedProcess> processes() {
        return members.stream().map(Captured::process).toList();
    }

    /** Returns the size of the pages that travel in the pause. */
    long pageBytes() {
        return members.stream()
                .mapToLong(member -> member.process().pageRuns().bytes())
                .sum();
    }

    List<FrozenCopy.Locks> locks() {
        return members.stream()
                .filter(m -> !m.member().files().locks().isEmpty())
                .map(m -> new FrozenCopy.Locks(
                        ProcessId.of(m.frozen().pid()), m.member().files().locks()))
                .toList();
    }

    /** Returns the mask of the signals that move with the first process. */
    long pendingSignals() {
        return first().process()
                .image()
                .allPending()
                .mapToLong(info -> Signals.bit(SignalInfo.signal(info)))
                .reduce(0, (a, b) -> a | b);
    }

    private Captured first() {
        return members.stream()
                .filter(member -> member.frozen().pid() == inventory.scope().firstPid())
                .findFirst()
                .orElseThrow();
    }

    void send(StreamSocket pages, List<Relay> relays, LongConsumer progress) throws IOException {
        inventory.files().stream()
                .filter(file ->
                        file.has(UsedFile.Use.WRITTEN) && found.files().get(file.index()) instanceof JobFile.Shared)
                .forEach(this::flush);
        JobScope scope = inventory.scope();

        JobImage image = new JobImage(
                first().member().pid(),
                inventory.family(),
                members.stream().map(Captured::member).toList(),
                found.files(),
                inventory.openFiles(),
                scope.scratchDirectories(),
                found.scratch(),
                found.containers().stream()
                        .map(container -> container.describe(inventory.files(), found.files()))
                        .toList(),
                found.systemV().segments(),
                relays,
                scope.outputName());
        precopy.shared().complete(found);
        List<Integer> stagedFiles = precopy.shared().indexesIn(found);
        link.send(new JobMessage.Build(
                image, Clocks.of(scope.firstPid()), Clocks.rawLeadNanos(), HomeProcess.vdso(), isStaged, stagedFiles));
        scratchDigests.putAll(sendContents(agent, found.scratch()));
        for (UsedFile file : inventory.files()) {
            if (found.files().get(file.index()).isCopied() && !stagedFiles.contains(file.index())) {
                sendCopy(file);
            }
        }
        for (ContainerFiles container : found.containers()) {
            Map<String, String> unusedDigests = sendContents(container.agent(), container.entries());
        }
        for (Segment segment : image.segments()) {
            link.sendAndClose(new SegmentCalls(agent).open(segment));
        }
        JobMessage unusedCreated = link.receive(JobMessage.Done.class);
        long sentBytes = 0;
        for (Captured member : members) {
            link.send(new JobMessage.MemberImage(ImageCodec.capturedProcess(member.process())));
            long earlierBytes = sentBytes;
            member.frozen().send(pages, member.process().pageRuns(), done -> progress.accept(earlierBytes + done));
            sentBytes += member.process().pageRuns().bytes();
        }
    }

    /** GlusterFS cannot open a deleted file again. Then only the job's own descriptor can read the file. */
    private void sendCopy(UsedFile file) throws IOException {
        int fd = agent.tryReopen(file.fd(), O_RDONLY);
        if (fd < 0 && Kernel.call(Nr.PREAD64, file.fd(), 0, 0, 0) == 0) {
            link.sendWithHoles(file.fd());
        } else {
            link.sendAndClose(fd < 0 ? agent.reopen(file.fd(), O_RDONLY, file.path()) : fd);
        }
    }

    /** Returns the digests of the files that still exist, by their paths. */
    private Map<String, String> sendContents(UserAgent reader, List<ScratchEntry> entries) throws IOException {
        Map<String, String> digests = new HashMap<>();
        for (ScratchEntry entry : entries) {
            if (entry.hasContent()) {
                link.sendFile(reader, entry.path()).ifPresent(digest -> digests.put(entry.path(), digest));
            }
        }
        return digests;
    }

    /** Returns the scratch entries with the digests of the bytes that {@link #send} has sent. */
    List<ScratchEntry> sentScratch() {
        return ScratchEntry.withDigests(found.scratch(), path -> Optional.ofNullable(scratchDigests.get(path)));
    }

    /** Returns the path of the first process's standard error; empty unless that is a file with a name. */
    String errorFile() {
        String descriptor = "/proc/" + inventory.scope().firstPid() + "/fd/2";
        return FileStatus.ofTarget(descriptor)
                .filter(status -> status.type() == S_IFREG && status.links() > 0)
                .map(_ -> FileCalls.link(RUNTIME, descriptor))
                .orElse("");
    }

    /** Uses a new descriptor if possible, so that an error of an earlier write still reaches the job's own fsync. */
    private void flush(UsedFile file) {
        try (DescriptorPool pool = new DescriptorPool()) {
            int fd = pool.add(agent.tryReopen(file.fd(), O_RDONLY));
            Kernel.check(Kernel.call(Nr.FSYNC, fd < 0 ? file.fd() : fd), "writing " + file.path() + " to its server");
        }
    }
}
