package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.OpenFlags.W_OK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.copy.FrozenJob;
import org.fulcrum.runtime.job.copy.FrozenMember;
import org.fulcrum.runtime.job.copy.HeadStart;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.examination.Sharing;
import org.fulcrum.runtime.job.examination.SharingProof;
import org.fulcrum.runtime.job.family.MemberChecks;
import org.fulcrum.runtime.job.holding.Relay;
import org.fulcrum.runtime.job.holding.UsedFile;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.job.store.AccountGroups;
import org.fulcrum.runtime.job.store.FileVersions;
import org.fulcrum.runtime.job.store.ImageDirectory;
import org.fulcrum.runtime.job.store.JobStore;
import org.fulcrum.runtime.job.store.SealedWriter;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.platform.JobUser;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The checkpoint directory as the destination of a job. {@link JobResume} takes the job out again. */
public final class StoreDestination implements JobDestination {
    private static final Logger LOG = LoggerFactory.getLogger(StoreDestination.class);
    private static final int MAX_WITNESS_TRIES = 3;

    private final JobContext context;
    private final JobStore store;
    private final boolean resumesAutomatically;
    private final Optional<JobLink> witness;

    /** Sees the mounts of the node, and not those of the job. */
    private final UserAgent agent;

    private Reservation.Cpu cpu = new Reservation.Cpu(List.of(), List.of(), false);
    private @Nullable Draft draft;

    private record Draft(
            MoveRecord record,
            ImageDirectory directory,
            List<Integer> accountGroups,
            UserAgent ofJob,
            MoveProgress progress) {}

    /** Checks the directory, and connects to any other node, which can prove that files are shared. */
    public StoreDestination(JobContext context, Job job, boolean resumesAutomatically) throws IOException {
        this.context = context;
        this.resumesAutomatically = resumesAutomatically;
        store = context.store();
        Optional<String> problem = store.problem();
        if (problem.isPresent()) {
            throw new JobRefused(Obstacle.STORAGE, problem.get());
        }
        agent = context.agentOf(MemberChecks.userOf(job.firstPid()), 0);
        witness = connectWitness();
    }

    private Optional<JobLink> connectWitness() {
        for (String node :
                context.home().otherNodes().stream().limit(MAX_WITNESS_TRIES).toList()) {
            JobLink link = null;
            try {
                link = context.connect(node);
                link.send(new JobMessage.Witness(agent.user()));
                boolean unusedSeen = new NodeWitness(link).findsFile("/");
                return Optional.of(link);
            } catch (IOException | RuntimeException e) {
                LOG.debug("{} cannot show which files are shared", node, e);
                Optional.ofNullable(link).ifPresent(JobLink::close);
            }
        }
        return Optional.empty();
    }

    @Override
    public String name() {
        return Job.STORAGE;
    }

    @Override
    public boolean isStorage() {
        return true;
    }

    @Override
    public boolean isWaiting() {
        return witness.filter(JobLink::isWaiting).isPresent();
    }

    /**
     * The last node of a site has no witness. It counts the file systems of networks as shared, and that of the
     * checkpoint directory. A reboot may empty /tmp, even if it is a part of that file system.
     */
    @Override
    public Sharing sharing(UserAgent ofJob) {
        if (witness.isPresent()) {
            return new SharingProof(ofJob, new NodeWitness(witness.get()));
        }
        Optional<Long> device = FileStatus.of(agent, store.directory() + "/.").map(FileStatus::device);
        return Sharing.by(path -> FileCalls.isOnNetwork(ofJob, path)
                || !FileCalls.isIn(path, "/tmp")
                        && FileStatus.of(ofJob, path).map(FileStatus::device).equals(device));
    }

    @Override
    public List<Reason> offer(Job job, JobUser user, Reservation.Cpu needed, long bytes) {
        cpu = needed;
        String path = store.directory().toString();
        if (witness.isPresent()
                && draft == null
                && sharing(agent).ofDirectory(path) == Sharing.Level.NONE
                && agent.call(Nr.ACCESS, path, W_OK) == 0) {
            return List.of(Obstacle.STORAGE.blocker(
                    "other nodes do not see " + path + "; checkpoint.directory must be on shared storage"));
        }
        return FileCalls.roomIn(agent, path).filter(room -> room.bytes() < bytes).stream()
                .map(room -> Obstacle.STORAGE.blocker("the job needs %s in %s, but only %s are free"
                        .formatted(ByteSize.of(bytes), path, ByteSize.of(room.bytes()))))
                .toList();
    }

    @Override
    public void begin(Handover handover, JobPreflight preflight, MoveProgress progress) throws IOException {
        MoveRecord record = handover.record();
        begin(record.image(), record, preflight, progress).create();
    }

    /** Begins an image in the directory with a name, and returns that directory. */
    ImageDirectory begin(String name, MoveRecord record, JobPreflight preflight, MoveProgress progress)
            throws IOException {
        draft = new Draft(
                record, store.open(agent, name), AccountGroups.of(record.user().uid()), preflight.agent(), progress);
        return draft.directory;
    }

    @Override
    public HeadStart headStart(Examination frozen, List<FrozenMember> members) {
        return HeadStart.NONE;
    }

    @Override
    public long earlyFileBytes() {
        return 0;
    }

    @Override
    public void receive(FrozenJob job, List<Relay> relays, LongConsumer progress) throws IOException {
        Draft begun = Objects.requireNonNull(draft);
        syncFileSystems(job, begun.ofJob);
        begun.directory.writeLabel(
                write(job, relays, progress, List.of()), store.keys().current());
    }

    /** Writes the image of a hibernation or of a checkpoint. Returns its label, which is not written yet. */
    StoredJob write(FrozenJob job, List<Relay> relays, LongConsumer progress, List<StoredJob.Checkpoint> checkpoint)
            throws IOException {
        Draft begun = Objects.requireNonNull(draft);
        long frozenMillis = System.currentTimeMillis();
        // Other writers have changed such a file all along.
        List<String> watched = job.sharedFiles().stream()
                .filter(file -> !file.has(UsedFile.Use.OUTSIDER))
                .map(UsedFile::path)
                .filter(path -> begun.record.job().protection().stream().noneMatch(wanted -> wanted.exempts(path)))
                .toList();
        Set<String> written = job.sharedFiles().stream()
                .filter(file -> begun.record.job().hasPeers() && file.has(UsedFile.Use.WRITTEN))
                .map(UsedFile::path)
                .collect(Collectors.toSet());
        StoredJob.Seal seal;
        try (SealedWriter writer = begun.directory.write(
                checkpoint.stream().mapToLong(StoredJob.Checkpoint::image).sum(),
                _ -> begun.progress.requireWanted())) {
            writer.writeRecord(
                    FileVersions.ENTRY, NumberedCodec.encode(FileVersions.of(begun.ofJob, watched, written)));
            job.writeTo(writer, relays, progress);
            seal = writer.finish();
        }
        MoveRecord record = begun.record;
        ProcessTerms terms = record.terms();
        return new StoredJob(
                record.job(),
                record.user(),
                begun.accountGroups,
                new StoredJob.Terms(terms.kind(), terms.automatic(), terms.otherSites()),
                cpu.needs(),
                cpu.withheld(),
                job.memoryBytes() + job.examination().fileBytes(true),
                resumesAutomatically,
                checkpoint.isEmpty() ? System.currentTimeMillis() : frozenMillis,
                context.self(),
                NodeRelease.CURRENT.number(),
                seal,
                checkpoint);
    }

    /** The files that the job has written and closed must outlive this node too. */
    private static void syncFileSystems(FrozenJob job, UserAgent ofJob) {
        Set<Long> synced = new HashSet<>();
        for (UsedFile file : job.sharedFiles()) {
            if (!synced.contains(file.status().device())
                    && (file.status().type() == S_IFDIR || file.status().type() == S_IFREG)) {
                try (DescriptorPool pool = new DescriptorPool()) {
                    int fd = pool.add(ofJob.tryReopen(file.fd(), O_RDONLY));
                    if (fd >= 0) {
                        Kernel.call(Nr.SYNCFS, fd); // its errors may be those of other jobs
                        synced.add(file.status().device());
                    }
                }
            }
        }
    }

    @Override
    public void awaitPrepared() {}

    @Override
    public JobHandover commit(MoveRecord record) throws IOException {
        Optional<ImageLease> lease = Objects.requireNonNull(draft).directory.follow(record.state(), record.moveId());
        context.reached(JobFaultPoint.JOB_STORED);
        return ImageLease.report(lease, record.state(), record.moveId());
    }

    @Override
    public String causeOf(Throwable failure) {
        return "the job could not be stored: " + Failures.describe(failure);
    }

    @Override
    public void stop() {}

    /** The agent of this object may have died, or may still wait for the file server. */
    @Override
    public void finish(MoveRecord last) {
        new StoreCleanup(context).tidy(last);
    }

    @Override
    public void close() {
        witness.ifPresent(JobLink::close);
        agent.close();
    }
}
