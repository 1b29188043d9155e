package org.fulcrum.runtime.move.job;

import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.VdsoImage;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.guest.GuestBodies;
import org.fulcrum.runtime.guest.MemoryPromises;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.job.EarlyProcesses;
import org.fulcrum.runtime.linux.job.NewFamily;
import org.fulcrum.runtime.linux.job.NewFiles;
import org.fulcrum.runtime.linux.job.NewMember;
import org.fulcrum.runtime.linux.job.ProcessId;
import org.fulcrum.runtime.linux.job.SharingProof;
import org.fulcrum.runtime.linux.job.StaleCaches;
import org.fulcrum.runtime.linux.measure.NodeMemory;
import org.fulcrum.runtime.linux.memory.Adoption;
import org.fulcrum.runtime.linux.memory.StagedMemory;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.linux.proc.ProcessorMasks;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.job.EarlyFamily;
import org.fulcrum.runtime.platform.job.FamilyPlan;
import org.fulcrum.runtime.platform.job.JobImage;
import org.fulcrum.runtime.platform.job.Obstacle;
import org.fulcrum.runtime.platform.job.Relay;
import org.fulcrum.runtime.precopy.PrecopyReceiver;
import org.fulcrum.runtime.slurm.BatchProxy;
import org.fulcrum.runtime.slurm.JobGroups;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.ImageCodec;
import org.fulcrum.runtime.wire.StreamServer;
import org.jspecify.annotations.Nullable;

/**
 * Answers the questions about one job, and builds the job if its old home sends it. Runs on the connection's thread.
 */
final class JobArrival implements AutoCloseable {
    /** Timeout for the next message before the image, in milliseconds. Processes may have to come home meanwhile. */
    private static final int PREPARATION_TIMEOUT_MILLIS = 600_000;

    private final JobContext context;
    private final Handovers handovers;
    private final MoveRecords records;
    private final JobLink link;
    private final JobMessage.Offer offer;
    private final CompletableFuture<FrameStream> pages = new CompletableFuture<>();
    private final List<MemoryPromises.Promise> promises = new ArrayList<>();
    private final Map<Integer, Integer> stagedFiles = new HashMap<>();
    private @Nullable Agent root;
    private @Nullable UserAgent agent;
    private @Nullable Handover handover;
    private @Nullable EarlyProcesses early;
    private @Nullable PrecopyReceiver precopy;
    private List<Path> keeperGroups = List.of();

    JobArrival(JobContext context, Handovers handovers, MoveRecords records, JobLink link, JobMessage.Offer offer) {
        this.context = context;
        this.handovers = handovers;
        this.records = records;
        this.link = link;
        this.offer = offer;
    }

    void serve() throws IOException {
        link.stream().socket().timeout(PREPARATION_TIMEOUT_MILLIS);
        link.stream().socket().peerTimeout(JobLink.STEP_TIMEOUT_MILLIS);
        boolean continues = admit(offer);
        while (continues) {
            switch (link.receive(JobMessage.class)) {
                case JobMessage.Offer again -> continues = admit(again);
                case JobMessage.FindLock lock ->
                    link.send(new JobMessage.Found(SharingProof.findsLock(agent(), lock.path(), lock.offset())));
                case JobMessage.FindFile file ->
                    link.send(new JobMessage.Found(
                            FileStatus.fromServer(agent(), file.path()).isPresent()));
                case JobMessage.FindRoom room ->
                    link.send(new JobMessage.Rooms(room.directories().stream()
                            .filter(context.home().scratchDirectories()::contains)
                            .flatMap(directory -> FileCalls.roomIn(agent(), directory).stream())
                            .toList()));
                case JobMessage.Compare compare ->
                    link.send(new JobMessage.Compared(compare.files().stream()
                            .map(file ->
                                    NewFiles.compare(agent(), context.moves().hashes(), file))
                            .toList()));
                case JobMessage.Begin begin -> begin(begin);
                case JobMessage.Stage stage -> stage(stage);
                case JobMessage.StageMemory memory -> stage(memory);
                case JobMessage.Build build -> {
                    link.stream().socket().timeout(JobLink.STEP_TIMEOUT_MILLIS);
                    receive(build, Objects.requireNonNull(handover, "the move has not begun"));
                    continues = false;
                }
                default -> throw new IOException("received a message that does not belong to a move");
            }
        }
    }

    /** The last offer follows the first record. So a drain of this node either refuses the job or sees its move. */
    private boolean admit(JobMessage.Offer latest) throws IOException {
        promises.forEach(MemoryPromises.Promise::close);
        List<Reason> reasons =
                new ArrayList<>(context.admission().admitJob(latest.bytes(), latest.cpu(), promises::add));
        context.rootBlocker()
                .or(() -> context.home().refusal(offer.job()).map(Obstacle.REFUSED::blocker))
                .ifPresent(reasons::add);
        if (offer.user().uid() != offer.job().uid()) {
            reasons.add(Obstacle.REFUSED.blocker("the job and its processes have different users"));
        }
        link.send(new JobMessage.Answer(reasons));
        return Verdict.of(reasons, 0, 0).possible();
    }

    private Agent root() {
        if (root == null) {
            root = Agent.start(context.programs());
        }
        return root;
    }

    private UserAgent agent() {
        if (agent == null) {
            agent = new UserAgent(root().fork(0, 0, SIGCHLD), offer.user(), 0);
        }
        return agent;
    }

    /** The kernel charges memory to the group that a process has when it gets the memory. So this must come first. */
    private void enterAllocation() throws IOException {
        BatchProxy proxy = context.home().awaitProxy(offer.job());
        keeperGroups = JobGroups.groupsOf(root().localPid());
        proxy.admit(root().localPid());
        proxy.shareProcessors(root().localPid());
    }

    /** The numbers of the processors in the new allocation differ, so each thread gets all of them. */
    private CapturedProcess forThisNode(CapturedProcess sent) {
        return offer.job().isOfSlurm()
                ? sent.with(sent.image().mapThreads(thread -> ProcessorMasks.withMask(thread, new byte[0])))
                : sent;
    }

    private void begin(JobMessage.Begin begin) throws IOException {
        if (offer.job().isOfSlurm()) {
            enterAllocation();
        }
        handover = handovers.begin(new MoveRecord(
                begin.moveId(),
                JobHandover.BUILDING,
                offer.from(),
                offer.job().atNewHome(0, 0, 0),
                offer.user(),
                begin.terms(),
                MoveRecord.Copy.of(ProcessId.NONE, List.of())));
        StreamServer server = context.moves().server();
        link.send(new JobMessage.Begun(server.issueToken(
                Frames.PURPOSE_PAGES, server.holderAt(link.stream()), JobLink.STEP_TIMEOUT_MILLIS, pages::complete)));
    }

    /** Creates the processes that receive memory while the job runs. The rounds may take any time. */
    private void stage(JobMessage.Stage stage) throws IOException {
        if (handover == null || early != null) {
            throw new IOException("received a message that does not belong to this step of a move");
        }
        EarlyProcesses processes = new EarlyProcesses(root(), stage.family(), stage.clocks());
        early = processes;
        handover.claim(ProcessId.of(processes.keeperPid()));
        MemoryPromises.Promise promise = promises.getLast();
        StreamServer server = context.moves().server();
        precopy = new PrecopyReceiver(server, server.holderAt(link.stream()), new PrecopyReceiver.Target() {
            @Override
            public StagedMemory stage(int pid) throws IOException {
                return processes.stage(pid);
            }

            @Override
            public void admit(long bytes) throws IOException {
                if (!promise.raise(bytes, () -> NodeMemory.availableBytes() - GuestBodies.SPARE_BYTES)) {
                    throw new IOException("the job has grown, and " + context.self() + " has too little free memory");
                }
            }
        });
        promise.takenBy(processes.localPids());
        link.stream().socket().timeout(0);
        link.send(new JobMessage.Begun(precopy.token()));
    }

    private void stage(JobMessage.StageMemory memory) throws IOException {
        if (handover == null
                || !stagedFiles.containsKey(memory.number()) && stagedFiles.size() >= SharedCopies.MAX_FILES) {
            throw new IOException("received a message that does not belong to this step of a move");
        }
        link.receiveFile(
                stagedFiles.computeIfAbsent(memory.number(), _ -> NewFiles.createMemory(agent(), memory.name())));
        link.send(new JobMessage.Done());
    }

    /** Returns the descriptors of the staged files by their index in the image. */
    private Map<Integer, Integer> stagedFilesByIndex(JobMessage.Build build) {
        Map<Integer, Integer> byIndex = new HashMap<>();
        for (int number = 0; number < build.stagedFiles().size(); number++) {
            if (build.stagedFiles().get(number) >= 0) {
                byIndex.put(
                        build.stagedFiles().get(number),
                        Objects.requireNonNull(stagedFiles.get(number), "a copied file has not arrived"));
            }
        }
        return byIndex;
    }

    /** Returns the keeper, and the staged processes if the frozen job still fits them. */
    private EarlyProcesses firstProcesses(JobMessage.Build build) throws IOException {
        if (precopy != null) {
            precopy.endRounds();
        }
        if (early == null || !build.isStaged()) {
            closeStaged();
            early = new EarlyProcesses(root(), new EarlyFamily(List.of()), build.clocks());
        }
        return early;
    }

    private void closeStaged() {
        if (precopy != null) {
            precopy.close();
        }
        if (early != null) {
            early.close();
        }
    }

    private void receive(JobMessage.Build build, Handover begun) throws IOException {
        JobImage image = build.image();
        if (!context.home().scratchDirectories().containsAll(image.scratchDirectories())) {
            throw new IOException(
                    "this node has other scratch directories; give run.scratch the same value on all nodes");
        }
        String moveId = begun.record().moveId();
        try (NewFamily family = new NewFamily(firstProcesses(build), image, offer.user());
                DescriptorPool pool = new DescriptorPool()) {
            ProcessId keeper = ProcessId.of(family.agent(FamilyPlan.KEEPER).localPid());
            begun.claim(keeper);
            family.mount(moveId);
            family.createProcesses();
            ProcessId first = ProcessId.of(family.agent(image.firstPid()).localPid());
            List<FrozenCopy.Locks> locks = buildMembers(build, family, begun);
            NativeMemory path = NativeMemory.ofString(records.statusFile(moveId).toString());
            int status = pool.add(RUNTIME.require(
                    "creating the job's status file",
                    Nr.OPEN,
                    path.get(0, (int) path.size()),
                    O_WRONLY | O_CREAT | O_CLOEXEC,
                    0600));
            JobGroups.move(keeper.pid(), keeperGroups); // the keeper must store the status of a job that Slurm kills
            // The record comes first, so that no keeper outlives the runtime without one.
            begun.succeed(
                    offer.job().atNewHome(first.pid(), first.startTicks(), keeper.pid()),
                    MoveRecord.Copy.of(keeper, locks));
            family.keep(status);
        }
        context.reached(JobFaultPoint.JOB_PREPARED);
        JobHandover oldHome =
                link.ask(new JobMessage.Done(), JobMessage.Report.class).state();
        begun.leave();
        link.send(new JobMessage.Report(moveId, begun.answer(oldHome)));
    }

    private List<FrozenCopy.Locks> buildMembers(JobMessage.Build build, NewFamily family, Handover begun)
            throws IOException {
        try (NewFiles files = new NewFiles(
                family.startUserAgent(0), build.image(), context.moves().hashes())) {
            StaleCaches.drop(agent(), build.image(), offer.job().startedMillis());
            files.create(family, link::receiveFile, stagedFilesByIndex(build));
            closeStagedFiles();
            for (Relay relay : build.image().relays()) {
                context.pumps()
                        .start(
                                root(),
                                begun.record(),
                                relay,
                                files.createRelayPipe(relay),
                                OptionalInt.of(files.workingDirectory()));
            }
            context.reached(JobFaultPoint.JOB_FILES_CREATED);
            link.send(new JobMessage.Done());
            List<FrozenCopy.Locks> locks = receiveMembers(build, family, files, begun.copy());
            files.seal();
            return locks;
        }
    }

    /** Completes one process while the next one gets its memory. Parents must be complete before their children. */
    private List<FrozenCopy.Locks> receiveMembers(
            JobMessage.Build build, NewFamily family, NewFiles files, FrozenCopy copy) throws IOException {
        List<FrozenCopy.Locks> locks = new ArrayList<>();
        VdsoImage vdso = new VdsoImage(build.vdso());
        StreamSocket socket = pages.copy()
                .orTimeout(JobLink.STEP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .join()
                .socket();
        try (MemberWorkers completion = new MemberWorkers(1)) {
            for (JobImage.Member member : build.image().members()) {
                CapturedProcess captured = forThisNode(ImageCodec.capturedProcess(new FrameReader(
                        link.receive(JobMessage.MemberImage.class).captured())));
                NewMember process = new NewMember(family, member, offer.user(), files, captured, vdso);
                ProcessId id = ProcessId.of(process.localPid());
                try {
                    process.receiveMemory(
                            socket, precopy == null ? Adoption.NONE : precopy.adopt(member.pid(), captured));
                    completion.awaitAll();
                } catch (IOException | RuntimeException | Error e) {
                    process.close();
                    throw e;
                }
                completion.start(() -> {
                    try (process) {
                        copy.recordOf(id).saveUndo(process.complete(build.rawLeadNanos()));
                    }
                });
                if (!member.files().locks().isEmpty()) {
                    locks.add(new FrozenCopy.Locks(id, member.files().locks()));
                }
            }
            completion.awaitAll();
        }
        return locks;
    }

    private void closeStagedFiles() {
        stagedFiles.values().forEach(Descriptors::close);
        stagedFiles.clear();
    }

    @Override
    public void close() {
        closeStaged();
        closeStagedFiles();
        promises.forEach(MemoryPromises.Promise::close);
        CompletableFuture<?> unusedClosing = pages.thenAccept(FrameStream::close);
        if (agent != null) {
            agent.close();
        }
        if (root != null) {
            root.close();
        }
        if (handover != null) {
            handovers.finish(handover);
        }
    }
}
