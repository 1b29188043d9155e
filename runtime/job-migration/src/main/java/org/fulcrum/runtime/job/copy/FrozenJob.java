package org.fulcrum.runtime.job.copy;

import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.JobScope;
import org.fulcrum.runtime.job.PartLink;
import org.fulcrum.runtime.job.Relay;
import org.fulcrum.runtime.job.container.RunningStarter;
import org.fulcrum.runtime.job.examination.ContainerFiles;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.examination.JobInventory;
import org.fulcrum.runtime.job.examination.SessionFiles;
import org.fulcrum.runtime.job.family.FamilyPlan;
import org.fulcrum.runtime.job.family.MemberWorkers;
import org.fulcrum.runtime.job.holding.MemberFiles;
import org.fulcrum.runtime.job.holding.UsedFile;
import org.fulcrum.runtime.job.image.Entries;
import org.fulcrum.runtime.job.image.FileContent;
import org.fulcrum.runtime.job.image.ImageWriter;
import org.fulcrum.runtime.job.image.JobImage;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.job.ipc.IpcObject;
import org.fulcrum.runtime.job.ipc.Segment;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.UncachedFile;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.deputy.HomeProcess;
import org.fulcrum.runtime.linux.proc.Scheduling;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.wire.ImageCodec;

/** The captured state of a frozen job, which writes itself to an image. The processes must stay frozen meanwhile. */
public final class FrozenJob {
    private final UserAgent agent;
    private final Examination found;
    private final JobInventory inventory;
    private final HeadStart sent;
    private final List<ForkedPages> forks;
    private final List<Captured> members;
    private final List<JobImage.Starter> starters;
    private final Map<String, String> scratchDigests = new HashMap<>();

    private record Captured(FrozenMember frozen, CapturedProcess process, JobImage.Member member) {
        Captured with(CapturedProcess other) {
            return new Captured(frozen, other, member);
        }
    }

    private FrozenJob(
            UserAgent agent,
            Examination found,
            HeadStart sent,
            List<ForkedPages> forks,
            List<Captured> members,
            List<JobImage.Starter> starters) {
        this.starters = starters;
        this.agent = agent;
        this.found = found;
        this.sent = sent;
        this.forks = forks;
        this.members = members;
        inventory = found.inventory();
    }

    /**
     * Captures the processes.
     *
     * @param agent has the rights and the mounts of the job
     * @param frozen all living processes, parents first
     */
    public static FrozenJob capture(UserAgent agent, Examination found, List<FrozenMember> frozen, HeadStart sent) {
        JobInventory inventory = found.inventory();
        Queue<JobImage.Starter> starters = new ConcurrentLinkedQueue<>();
        List<Captured> members = MemberWorkers.map(frozen, member -> {
                    RunningStarter starter = inventory.starters().get(member.pid());
                    if (starter == null) {
                        return Optional.of(capture(member, inventory, sent));
                    }
                    starters.add(member.captureStarter(starter, inventory));
                    return Optional.<Captured>empty();
                })
                .stream()
                .flatMap(Optional::stream)
                .toList();
        Map<Integer, ForkedPages.Relative> living = new HashMap<>();
        members.forEach(one -> living.put(
                one.member.pid(), new ForkedPages.Relative(one.member.pid(), one.frozen.pid(), one.process)));
        List<FamilyPlan.Birth> births = FamilyPlan.of(
                inventory.family(), inventory.pidInJob(inventory.scope().firstPid()));
        List<ForkedPages> forks =
                ForkedPages.of(NewFamily.inOrder(births, inventory.pidsInContainers()), living, sent.processes());
        Map<Integer, CapturedProcess> heirs = new HashMap<>();
        forks.forEach(fork -> heirs.putAll(fork.processes()));
        return new FrozenJob(
                agent,
                found,
                sent,
                forks,
                members.stream()
                        .map(one -> one.with(heirs.getOrDefault(one.member.pid(), one.process)))
                        .toList(),
                List.copyOf(starters));
    }

    private static Captured capture(FrozenMember member, JobInventory inventory, HeadStart sent) {
        MemberFiles files = inventory.filesOf(member.pid());
        int pid = inventory.pidInJob(member.pid());
        CapturedProcess process = member.capture(files, sent.selectors().apply(pid));
        return new Captured(
                member,
                process,
                new JobImage.Member(
                        pid,
                        member.settings(),
                        files.with(files.descriptors().stream()
                                .map(entry -> exact(entry, member, inventory))
                                .toList()),
                        member.bodyOffer()));
    }

    /** If an open file has the flag O_CLOEXEC itself, as after TIOCGPTPEER, /proc shows it for all its descriptors. */
    private static MemberFiles.Descriptor exact(
            MemberFiles.Descriptor entry, FrozenMember member, JobInventory inventory) {
        return (inventory.openFiles().get(entry.openFile()).flags() & O_CLOEXEC) == 0
                ? entry
                : new MemberFiles.Descriptor(entry.number(), entry.openFile(), member.closesOnExec(entry.number()));
    }

    /** Returns the examination of the frozen job. */
    public Examination examination() {
        return found;
    }

    /** Returns the states of the processes. */
    public List<CapturedProcess> processes() {
        return members.stream().map(Captured::process).toList();
    }

    /** Returns the size of the pages that the image gets. */
    public long pageBytes() {
        return members.stream()
                        .mapToLong(member -> member.process().pageRuns().bytes())
                        .sum()
                + forks.stream().mapToLong(ForkedPages::unsentBytes).sum();
    }

    /** Returns the size of the pages that the processes have at the new home. A shared page counts once. */
    public long memoryBytes() {
        Set<Integer> sharing = forks.stream()
                .flatMap(fork -> fork.processes().keySet().stream())
                .collect(Collectors.toSet());
        return forks.stream().mapToLong(ForkedPages::bytes).sum()
                + members.stream()
                        .mapToLong(one -> sharing.contains(one.member.pid())
                                ? one.process.pageRuns().bytes()
                                : one.process.bytes())
                        .sum();
    }

    /** Returns the locks of the processes that have any. */
    public List<FrozenCopy.Locks> locks() {
        return members.stream()
                .filter(m -> !m.member().files().locks().isEmpty())
                .map(m -> new FrozenCopy.Locks(
                        ProcessId.of(m.frozen().pid()), m.member().files().locks()))
                .toList();
    }

    /** Returns the files on shared storage that the job has open or mapped. */
    public List<UsedFile> sharedFiles() {
        return inventory.files().stream()
                .filter(file -> found.files().get(file.index()).isShared())
                .toList();
    }

    /**
     * Waits until the file servers have what the job has written to its open files. Must precede {@link #writeTo}.
     *
     * @param skipsLocalDisks for a caller that syncs them later; only a server's status of a file depends on the flush
     */
    public void flush(boolean skipsLocalDisks) {
        sharedFiles().stream()
                .filter(file -> file.has(UsedFile.Use.WRITTEN))
                .filter(file -> !skipsLocalDisks || FileCalls.isOnServer(agent, file.path()))
                .forEach(this::flush);
    }

    /** Uses a new descriptor if possible, so that an error of an earlier write still reaches the job's own fsync. */
    private void flush(UsedFile file) {
        try (DescriptorPool pool = new DescriptorPool()) {
            int fd = pool.add(agent.tryReopen(file.fd(), O_RDONLY));
            Kernel.check(Kernel.call(Nr.FSYNC, fd < 0 ? file.fd() : fd), "writing " + file.path() + " to its server");
        }
    }

    /**
     * Writes all entries.
     *
     * @param relays all relays of the job
     * @param progress receives the number of bytes of pages so far
     */
    public void writeTo(ImageWriter writer, List<Relay> relays, LongConsumer progress) throws IOException {
        JobImage image = describe(relays);
        writer.writeRecord(Entries.DESCRIPTION, NumberedCodec.encode(image));
        AtomicLong written = new AtomicLong();
        for (ForkedPages fork : forks) {
            fork.writeTo(writer, bytes -> progress.accept(written.addAndGet(bytes)));
        }
        writeFiles(writer, image);
        for (Captured member : members) {
            int pid = member.member().pid();
            PageRuns pages = member.process().pageRuns();
            writer.writeRecord(Entries.process(pid), ImageCodec.capturedProcess(member.process()));
            long earlierBytes = written.getAndAdd(pages.bytes());
            writer.writePages(Entries.pages(pid), member.frozen(), pages, done -> progress.accept(earlierBytes + done));
        }
    }

    private JobImage describe(List<Relay> relays) throws IOException {
        JobScope scope = inventory.scope();
        Clocks.Reading clocks = Clocks.of(scope.firstPid());
        return new JobImage(
                inventory.pidInJob(scope.firstPid()),
                inventory.family(),
                members.stream().map(Captured::member).toList(),
                found.files(),
                inventory.openFiles(),
                scope.scratchDirectories(),
                found.scratch(),
                found.describeContainers(),
                found.systemV().all(),
                relays,
                scope.outputName(),
                new JobImage.Time(clocks.monotonic(), clocks.boot(), Clocks.rawLeadNanos(), HomeProcess.vdso()),
                forks.stream().map(ForkedPages::fork).toList(),
                scope.link().map(PartLink::routes).orElse(List.of()),
                scope.link().isPresent() ? processors().toByteArray() : new byte[0],
                starters);
    }

    private BitSet processors() {
        BitSet all = new BitSet();
        members.forEach(member ->
                all.or(BitSet.valueOf(Scheduling.processorsOf(member.frozen().pid()))));
        return all;
    }

    private void writeFiles(ImageWriter writer, JobImage image) throws IOException {
        sent.scratchDigests().forEach((path, digest) -> scratchDigests.put(path, digest.get()));
        List<ScratchEntry> unsent = found.scratch().stream()
                .filter(entry -> !sent.scratchDigests().containsKey(entry.path()))
                .toList();
        scratchDigests.putAll(writeContents(writer, agent, unsent, Entries::scratch));
        for (UsedFile file : inventory.files()) {
            if (found.files().get(file.index()).isCopied() && !sent.files().contains(file.index())) {
                writeCopy(writer, Entries.file(file.index()), file);
            }
        }
        for (int i = 0; i < found.containers().size(); i++) {
            ContainerFiles container = found.containers().get(i);
            int pid = image.containers().get(i).firstPid();
            if (container.session().isPresent()) {
                SessionFiles session = container.session().get();
                Map<String, String> unusedSession = writeContents(
                        writer, session.agent(), session.entries(), path -> Entries.inContainer(pid, path));
            }
            Map<String, String> unusedDigests = writeContents(
                    writer, container.agent(), container.entries(), path -> Entries.inContainer(pid, path));
        }
        for (IpcObject object : image.systemV()) {
            if (object instanceof Segment segment) {
                FileContent.writeAndClose(writer, Entries.segment(segment.id()), segment.open(agent, false));
            }
        }
    }

    /** Writes one of the job's files as an entry. */
    public void writeCopy(ImageWriter writer, String name, UsedFile file) throws IOException {
        // GlusterFS cannot open a deleted file again. Then only the job's own descriptor can read the file.
        int fd = agent.tryReopen(file.fd(), O_RDONLY);
        if (fd < 0 && Kernel.call(Nr.PREAD64, file.fd(), 0, 0, 0) == 0) {
            FileContent.writeWithHoles(writer, name, file.fd());
        } else if (fd >= 0 && found.files().get(file.index()).isShared()) {
            try (UncachedFile shared = UncachedFile.direct(RUNTIME, fd)) {
                FileContent.writeWithHoles(writer, name, shared.fd());
            }
        } else {
            FileContent.writeAndClose(writer, name, fd < 0 ? agent.reopen(file.fd(), O_RDONLY, file.path()) : fd);
        }
    }

    /** Returns the digests of the files that still exist, by their paths. */
    private static Map<String, String> writeContents(
            ImageWriter writer, UserAgent reader, List<ScratchEntry> entries, UnaryOperator<String> nameOf)
            throws IOException {
        Map<String, String> digests = new HashMap<>();
        for (ScratchEntry entry : entries) {
            if (entry.hasContent()) {
                FileContent.writeScratch(writer, nameOf.apply(entry.path()), reader, entry.path())
                        .ifPresent(digest -> digests.put(entry.path(), digest));
            }
        }
        return digests;
    }

    /** Returns the scratch entries with the digests of the bytes that {@link #writeTo} has written. */
    public List<ScratchEntry> writtenScratch() {
        return ScratchEntry.withDigests(found.scratch(), path -> Optional.ofNullable(scratchDigests.get(path)));
    }

    /** Returns the path of the first process's standard error; empty unless that is a file with a name. */
    public String errorFile() {
        String descriptor = "/proc/" + inventory.scope().firstPid() + "/fd/2";
        return FileStatus.ofTarget(descriptor)
                .filter(status -> status.type() == S_IFREG && status.links() > 0)
                .map(_ -> FileCalls.link(RUNTIME, descriptor))
                .orElse("");
    }
}
