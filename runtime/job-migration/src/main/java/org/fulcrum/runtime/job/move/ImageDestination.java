package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.OpenFlags.W_OK;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.copy.FrozenJob;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.examination.Sharing;
import org.fulcrum.runtime.job.examination.SharingProof;
import org.fulcrum.runtime.job.family.MemberChecks;
import org.fulcrum.runtime.job.holding.UsedFile;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.store.AccountGroups;
import org.fulcrum.runtime.job.store.FileVersions;
import org.fulcrum.runtime.job.store.ImageDirectory;
import org.fulcrum.runtime.job.store.JobStore;
import org.fulcrum.runtime.job.store.SealedWriter;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.move.rules.Reservation;
import org.fulcrum.runtime.move.steps.MoveProgress;
import org.fulcrum.runtime.platform.JobUser;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The checkpoint directory as the destination of a job, for a hibernation or for a checkpoint. */
abstract class ImageDestination implements JobDestination {
    private static final Logger LOG = LoggerFactory.getLogger(ImageDestination.class);
    private static final int MAX_WITNESS_TRIES = 3;
    private static final int MAX_RESTART_WARNINGS = 10;
    private static final Set<String> OF_FILES =
            Set.of(Obstacle.SCRATCH.code(), Obstacle.OUTSIDER.code(), Obstacle.CHANGED_FILE.code());

    final JobContext context;
    final JobStore store;
    private final Optional<JobLink> witness;
    private final boolean beginsProtection;

    /** Sees the mounts of the node, and not those of the job. */
    private final UserAgent agent;

    private Reservation.Cpu cpu = new Reservation.Cpu(List.of(), List.of(), false);
    private @Nullable Draft draft;
    private long memoryBytes;
    private boolean hasLocks;
    private List<Reason> restartWarnings = List.of();

    /** An image that is being written. {@code ofJob} sees the mounts of the job. */
    record Draft(
            MoveRecord record,
            ImageDirectory directory,
            List<Integer> accountGroups,
            UserAgent ofJob,
            MoveProgress progress) {}

    /** Checks the directory, and connects to any other node, which can prove that files are shared. */
    ImageDestination(JobContext context, Job job) throws IOException {
        this.context = context;
        beginsProtection = job.isProtected() && job.keeperPid() == 0;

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
    public boolean isStorage() {
        return true;
    }

    @Override
    public boolean staysOnNode() {
        return beginsProtection || leavesJobAtHome();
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
            Sharing proof = new SharingProof(ofJob, new NodeWitness(witness.get()));
            return staysOnNode() ? context.provenDirectories().extend(ofJob, proof, true) : proof;
        }
        Optional<Long> device = FileStatus.of(agent, store.directory() + "/.").map(FileStatus::device);
        Sharing guess = Sharing.guess(ofJob, device.map(Set::of).orElse(Set.of()));
        return context.provenDirectories().extend(ofJob, guess, false);
    }

    @Override
    public List<Reason> offer(Job job, JobUser user, Reservation.Cpu needed, long bytes) {
        cpu = needed;
        String path = store.directory().toString();
        Optional<FileCalls.Room> shortage = FileCalls.roomIn(agent, path).filter(room -> room.bytes() < bytes);
        if (shortage.isEmpty()
                && witness.isPresent()
                && draft == null
                && sharing(agent).ofDirectory(path) == Sharing.Level.NONE
                && agent.call(Nr.ACCESS, path, W_OK) == 0) {
            return List.of(Obstacle.STORAGE.blocker(
                    "other nodes do not see " + path + "; checkpoint.directory must be on shared storage"));
        }
        return shortage.stream()
                .map(room -> Obstacle.STORAGE.blocker("the job needs %s in %s, but only %s are free"
                        .formatted(ByteSize.of(bytes), path, ByteSize.of(room.bytes()))))
                .toList();
    }

    /** This node stands for those on which the job may resume. */
    @Override
    public List<Reason> check(Examination running) {
        return running.inventory().starters().isEmpty()
                ? List.of()
                : FileAnswers.imageBlockers(context, agent.user(), running.imageServers());
    }

    /** Returns the directory of an image. */
    ImageDirectory open(String name) {
        return store.open(agent, name);
    }

    /** Begins an image in a directory. */
    Draft beginDraft(ImageDirectory directory, MoveRecord record, JobPreflight preflight, MoveProgress progress)
            throws IOException {
        draft = new Draft(record, directory, AccountGroups.of(record.user().uid()), preflight.agent(), progress);
        return draft;
    }

    Optional<Draft> begunDraft() {
        return Optional.ofNullable(draft);
    }

    Draft draft() {
        return Objects.requireNonNull(draft);
    }

    @Override
    public long earlyFileBytes() {
        return 0;
    }

    /** Writes the first entry of the image, and notes the size of the job for the label. */
    void beginImage(SealedWriter writer, FrozenJob job) throws IOException {
        Job stored = draft().record.job();
        // Other writers have changed such a file all along.
        List<FileVersions.Use> watched = job.sharedFiles().stream()
                .filter(file -> !file.has(UsedFile.Use.OUTSIDER))
                .filter(file -> stored.protection().stream().noneMatch(wanted -> wanted.exempts(file.path())))
                .map(file -> new FileVersions.Use(
                        file.path(),
                        stored.hasPeers() && file.has(UsedFile.Use.WRITTEN),
                        file.has(UsedFile.Use.LOCKED),
                        job.examination().files().get(file.index()).isCopied(),
                        file.has(UsedFile.Use.IMAGE)))
                .toList();
        writer.writeRecord(FileVersions.ENTRY, NumberedCodec.encode(FileVersions.of(draft().ofJob, watched)));
        memoryBytes = job.memoryBytes() + job.examination().fileBytes(true);
        hasLocks = stored.hasPeers() && !staysOnNode() && job.examination().hasSharedLocks();
        restartWarnings = job.examination().reasons().stream()
                .filter(reason -> staysOnNode() && OF_FILES.contains(reason.code()))
                .limit(MAX_RESTART_WARNINGS)
                .map(reason -> Obstacle.SCRATCH.warning("at a restart, " + reason.text()))
                .toList();
    }

    /** Returns the label of the finished image. */
    StoredJob labelOf(
            boolean resumesAutomatically,
            long millis,
            StoredJob.Seal seal,
            List<StoredJob.Checkpoint> checkpoint,
            List<StoredJob.PageFile> pageFiles) {
        MoveRecord record = draft().record;
        ProcessTerms terms = record.terms();
        return new StoredJob(
                record.job(),
                record.user(),
                draft().accountGroups,
                new StoredJob.Terms(terms.kind(), terms.automatic(), terms.otherSites()),
                cpu.needs(),
                cpu.withheld(),
                memoryBytes,
                resumesAutomatically,
                millis,
                context.self(),
                NodeRelease.CURRENT.number(),
                seal,
                checkpoint,
                pageFiles,
                restartWarnings.stream().map(Reason::text).toList(),
                List.of(),
                hasLocks,
                List.of());
    }

    @Override
    public void awaitPrepared() {}

    @Override
    public void stop() {}

    @Override
    public void close() {
        witness.ifPresent(JobLink::close);
        agent.close();
    }
}
