package org.fulcrum.runtime.job.copy;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWIPC;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.VdsoImage;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobParticipant;
import org.fulcrum.runtime.job.Relay;
import org.fulcrum.runtime.job.family.EarlyFamily;
import org.fulcrum.runtime.job.family.EarlyProcesses;
import org.fulcrum.runtime.job.family.FamilyPlan;
import org.fulcrum.runtime.job.family.Kinship;
import org.fulcrum.runtime.job.family.MemberWorkers;
import org.fulcrum.runtime.job.image.Entries;
import org.fulcrum.runtime.job.image.ImageReader;
import org.fulcrum.runtime.job.image.JobImage;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.job.image.PackedPages;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.files.FileHashes;
import org.fulcrum.runtime.linux.memory.Adoption;
import org.fulcrum.runtime.linux.memory.StagedMemory;
import org.fulcrum.runtime.platform.AreaPages;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.wire.ImageCodec;
import org.jspecify.annotations.Nullable;

/** Builds one job from its image, and leaves it frozen. The job ends if this object is closed before {@link #keep}. */
public final class JobBuilder implements AutoCloseable {
    private final Place place;
    private final Job job;
    private final JobUser user;
    private final List<JobParticipant> participants;
    private final Map<Integer, StagedMemory> memories = new HashMap<>();
    private final Map<ProcessId, byte[]> bodyOffers = new HashMap<>();
    private @Nullable EarlyProcesses early;
    private @Nullable NewFamily family;

    /**
     * Where the job is built.
     *
     * @param root an agent of root, from which the job descends
     * @param scratchDirectories the directories of which a job may get private versions
     * @param name unique on this node; becomes a part of the names of these versions
     * @param copy receives the states with which the processes resume
     * @param keptFiles only for a job that is rebuilt {@link InPlace}: its {@link KeptFiles}
     */
    public record Place(
            Agent root,
            FileHashes hashes,
            List<String> scratchDirectories,
            String name,
            FrozenCopy copy,
            Optional<Map<Integer, Integer>> keptFiles) {
        boolean isInPlace() {
            return keptFiles.isPresent();
        }
    }

    /** Provides the parts of a job that its image lacks. */
    public interface StagingSource {
        Staging stagingFor(JobImage image) throws IOException;
    }

    /** Follows the steps of the building. */
    public interface Observer {
        /** The keeper exists, and no other process of the image yet. */
        default void keeperCreated(ProcessId keeper) {}

        /**
         * The job has a pipe for a relay. The arguments are descriptors of the runtime for its other end, and for the
         * job's working directory.
         */
        default void relayCreated(Relay relay, int pipe, int directory) throws IOException {}

        /** Returns a new file for the mailbox that a process has had under a path. */
        default Path createMailbox(String path, ProcessId owner) throws IOException {
            throw new IOException("only a node can build a job with mailboxes");
        }

        /** All files exist, and no process is complete yet. */
        default void filesCreated() throws IOException {}
    }

    /**
     * The new copy of the job. Its processes must take their locks before they resume.
     *
     * @param bodyOffers for each deputy, the means to claim its body
     */
    public record Built(
            ProcessId keeper, ProcessId first, List<FrozenCopy.Locks> locks, Map<ProcessId, byte[]> bodyOffers) {}

    /** Prepares the building. */
    public JobBuilder(Place place, Job job, JobUser user, List<JobParticipant> participants) {
        this.place = place;
        this.job = job;
        this.user = user;
        this.participants = participants;
    }

    /** Reads all entries of an image. */
    public Built build(ImageReader reader, StagingSource source, Observer observer) throws IOException {
        JobImage image = NumberedCodec.decode(JobImage.class, reader.readRecord(Entries.DESCRIPTION));
        if (!place.scratchDirectories.containsAll(image.scratchDirectories())) {
            throw new IOException(
                    "this node has other scratch directories; give run.scratch the same value on all nodes");
        }
        participants.forEach(each -> each.restoreRoutes(image.routes()));
        Staging staging = source.stagingFor(image);
        early = staging.processes().orElse(null);
        memories.putAll(staging.memories());
        if (early == null) {
            early = new EarlyProcesses(
                    place.root, EarlyFamily.NONE, image.time().clocks(), keeper -> {
                        if (place.isInPlace()) {
                            shareSystemV(keeper);
                        }
                        for (JobParticipant participant : participants) {
                            participant.confine(place.root, keeper);
                        }
                    });
        }
        NewFamily processes = new NewFamily(early, memories, image, user);
        family = processes;
        ProcessId keeper = ProcessId.of(processes.agent(FamilyPlan.KEEPER).localPid());
        observer.keeperCreated(keeper);
        processes.mount(place.name, place.isInPlace() ? List.of() : image.scratchDirectories());
        Map<Integer, JobImage.Fork> forks =
                image.forks().stream().collect(Collectors.toMap(JobImage.Fork::pid, fork -> fork));
        processes.createProcesses((pid, agent) -> {
            if (forks.containsKey(pid)) {
                readForkedPages(reader, forks.get(pid), agent);
            }
        });
        ProcessId first = ProcessId.of(processes.agent(image.firstPid()).localPid());
        try (NewFiles files = new NewFiles(processes, image, place, observer)) {
            files.create(reader, staging, job.startedMillis());
            processes.completeSessions();
            for (Relay relay : image.relays()) {
                observer.relayCreated(relay, files.createRelayPipe(relay), files.workingDirectory());
            }
            observer.filesCreated();
            List<FrozenCopy.Locks> locks = readMembers(reader, image, processes, files);
            files.seal();
            place.copy.resets().draft(files.resets());
            place.copy.resets().confirm();
            for (JobParticipant participant : participants) {
                participant.afterBuild(keeper.pid());
            }
            return new Built(keeper, first, locks, bodyOffers);
        }
    }

    private CapturedProcess adapt(JobImage image, CapturedProcess sent) {
        CapturedProcess adapted = sent;
        for (JobParticipant participant : participants) {
            adapted = participant.adapt(adapted, BitSet.valueOf(image.processors()));
        }
        return adapted;
    }

    private void shareSystemV(Agent keeper) {
        String action = "giving the job the node's System V objects";
        try (DescriptorPool pool = new DescriptorPool()) {
            int namespace = keeper.give(
                    pool.add(place.root.take(place.root.require(action, Nr.OPEN, "/proc/self/ns/ipc", O_RDONLY))));
            keeper.require(action, Nr.SETNS, namespace, CLONE_NEWIPC);
            keeper.call(Nr.CLOSE, namespace);
        }
    }

    private void readForkedPages(ImageReader reader, JobImage.Fork fork, Agent agent) throws IOException {
        StagedMemory memory = memories.containsKey(fork.pid())
                ? memories.get(fork.pid())
                : Objects.requireNonNull(early).stage(agent);
        memories.put(fork.pid(), memory);
        fork.heirs().forEach(heir -> memories.put(heir, memory));
        memory.arrange(new AreaPages(fork.areas(), PageRuns.decode(fork.pages())));
        long unusedSize = reader.readContent(Entries.fork(fork.pid()), memory::write);
        memory.passToChildren();
    }

    /** Builds several processes at a time. Parents must be complete before their children. */
    private List<FrozenCopy.Locks> readMembers(ImageReader reader, JobImage image, NewFamily processes, NewFiles files)
            throws IOException {
        List<FrozenCopy.Locks> locks = new ArrayList<>();
        VdsoImage vdso = new VdsoImage(image.time().vdso());
        Map<Integer, Integer> parents =
                image.family().stream().collect(Collectors.toMap(Kinship::pid, Kinship::parent));
        Map<Integer, CompletableFuture<?>> completions = new HashMap<>();
        try (MemberWorkers workers = new MemberWorkers()) {
            for (JobImage.Member member : image.members()) {
                CapturedProcess captured = adapt(
                        image,
                        ImageCodec.capturedProcess(new FrameReader(reader.readRecord(Entries.process(member.pid())))));
                ProcessId id = ProcessId.of(processes.agent(member.pid()).localPid());
                Supplier<NewMember> filled = readMemory(
                        reader,
                        member.pid(),
                        captured,
                        () -> new NewMember(processes, member, user, files, captured, vdso));
                Optional<CompletableFuture<?>> parent =
                        Optional.ofNullable(parents.get(member.pid())).map(completions::get);
                completions.put(member.pid(), workers.start(() -> {
                    try (NewMember process = filled.get()) {
                        parent.ifPresent(MemberWorkers::await);
                        place.copy
                                .recordOf(id)
                                .saveUndo(process.complete(image.time().rawLead()));
                    }
                }));
                if (member.isDeputy()) {
                    bodyOffers.put(id, member.bodyOffer());
                }
                if (!member.files().locks().isEmpty()) {
                    locks.add(new FrozenCopy.Locks(id, member.files().locks()));
                }
                workers.throwFailure();
            }
            workers.awaitAll();
        }
        return locks;
    }

    /** Reads the pages of a process. Returns the work that remains until the process has them. */
    private Supplier<NewMember> readMemory(
            ImageReader reader, int pid, CapturedProcess captured, Supplier<NewMember> creation) throws IOException {
        Adoption adoption = adoption(pid, captured);
        if (PackedPages.fits(captured.pageRuns())) {
            PackedPages pages = new PackedPages(captured.pageRuns());
            reader.readPages(Entries.pages(pid), pages);
            return () -> creation.get().fill(adoption, process -> pages.moveInto(process.localPid()));
        }
        NewMember large = creation.get().fill(adoption, process -> reader.readPages(Entries.pages(pid), process));
        return () -> large;
    }

    private Adoption adoption(int pid, CapturedProcess captured) throws IOException {
        StagedMemory memory = memories.get(pid);
        if (memory == null && !captured.kept().areas().isEmpty()) {
            throw new IOException("the image lists copied pages that have not arrived");
        }
        return memory == null ? Adoption.NONE : memory.adopt(captured);
    }

    /** Lets the job outlive the runtime. A descriptor of the runtime receives the job's status of wait(2), as text. */
    public void keep(int statusFile, OptionalInt deadlineFile) {
        Objects.requireNonNull(family, "the job is not built").keep(statusFile, deadlineFile);
    }

    @Override
    public void close() {
        memories.values().forEach(StagedMemory::close);
        if (family != null) {
            family.close();
        }
        if (early != null) {
            early.close();
        }
    }
}
