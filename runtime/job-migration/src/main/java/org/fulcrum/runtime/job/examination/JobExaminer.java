package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.input.network.PeerList;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.JobScope;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.PartLink;
import org.fulcrum.runtime.job.ResetRules;
import org.fulcrum.runtime.job.WaitingCommands;
import org.fulcrum.runtime.job.container.Containers;
import org.fulcrum.runtime.job.family.MemberChecks;
import org.fulcrum.runtime.job.family.NodeTies;
import org.fulcrum.runtime.job.holding.JobFile;
import org.fulcrum.runtime.job.holding.JobRelays;
import org.fulcrum.runtime.job.ipc.SystemVObjects;
import org.fulcrum.runtime.job.scratch.ScratchClaims;
import org.fulcrum.runtime.job.scratch.ScratchListing;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.files.FileHashes;
import org.fulcrum.runtime.linux.sys.JobUnits;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.mailbox.JobMailboxes;
import org.fulcrum.runtime.mailbox.Mailboxes;
import org.fulcrum.runtime.platform.JobUser;

/** Examines one job for one destination, as often as needed. Any access to a file may wait for its server. */
public final class JobExaminer implements AutoCloseable {
    /** Files have coarse times, and a caller creates the job's output and script just before the job. */
    private static final long START_TOLERANCE_MILLIS = 2_000;

    private static final int ATTEMPTS = 3;

    private final Node node;
    private final Job job;
    private final BatchSystem batchSystem;
    private final boolean nohup;
    private final ResetRules resets;
    private final FileTarget target;

    /** A process with the job's mounts; 0 if the job has those of the node. */
    private final int ownMountsPid;

    private final boolean hasOwnDirectories;

    private final Agent root;
    private final UserAgent agent;
    private final FileSources sources;
    private final JobScratch scratch;

    /**
     * What the job's node knows.
     *
     * @param neighbours returns the other jobs of the user, with their scratch files
     * @param isFirstHome whether the job still has the scratch directories and System V objects with which it has
     *     started
     */
    public record Node(
            Agent.Programs programs,
            FileHashes hashes,
            List<String> scratchDirectories,
            PeerList resetPeers,
            WaitingCommands commands,
            Supplier<List<ScratchClaims.Claimant>> neighbours,
            Supplier<JobRelays> relays,
            Optional<Mailboxes> mailboxes,
            Optional<PartLink> link,
            boolean isFirstHome) {}

    /** Starts the agents. With {@code nohup}, the job loses the streams of its caller. */
    public JobExaminer(
            Node node, Job job, BatchSystem batchSystem, boolean nohup, ResetRules.Occasion occasion, FileTarget target)
            throws IOException {
        this.node = node;
        this.job = job;
        this.batchSystem = batchSystem;
        this.nohup = nohup;
        resets = new ResetRules(target.staysOnNode() ? ResetRules.Occasion.CHECKPOINT : occasion, node.resetPeers());
        this.target = target;
        JobUser user = MemberChecks.userOf(job.firstPid());
        if (user.uid() != job.uid()) {
            throw new IOException("its first process now belongs to another user");
        }
        ownMountsPid = job.keeperPid() != 0
                ? job.keeperPid()
                : caretakerPid().orElseGet(() -> batchSystem.mountModel().orElse(0));
        hasOwnDirectories = !node.isFirstHome() || batchSystem.mountModel().isPresent();
        root = Agent.start(node.programs());
        try {
            agent = new UserAgent(root.fork(0, 0, SIGCHLD), user, ownMountsPid);
        } catch (RuntimeException e) {
            root.close();
            throw e;
        }
        sources = new FileSources(agent, node.hashes(), target, batchSystem::provides);
        scratch =
                new JobScratch(job, hasOwnDirectories, agent, node.neighbours(), batchSystem.directoriesOfOtherJobs());
    }

    private Optional<Integer> caretakerPid() {
        return node.link().map(link -> link.namespace().caretaker().pid());
    }

    /** Returns an agent of root. */
    public Agent root() {
        return root;
    }

    /** Returns an agent with the rights and the mounts of the job. */
    public UserAgent agent() {
        return agent;
    }

    /**
     * Examines the job. The result is exact only if the job is frozen.
     *
     * @param waitsForHashes whether both sides get 10 s to compute the hashes of files
     */
    public Examination examine(Set<Integer> members, boolean waitsForHashes, boolean isFrozen) throws IOException {
        JobRelays relays = node.relays().get();
        int model = job.keeperPid() == 0 ? caretakerPid().orElseGet(JobUnits::parent) : job.keeperPid();
        JobScope scope = new JobScope(
                job.firstPid(),
                agent.user(),
                model,
                ownMountsPid == 0 ? model : ownMountsPid,
                sources.scratchDirectories(node.scratchDirectories()),
                nohup,
                resets,
                job.outputName(),
                job.id() + "-" + job.epoch() + "-",
                node.link(),
                (pid, mapping) -> node.mailboxes()
                        .filter(all -> new JobMailboxes(all, agent.user()).isOwn(pid, mapping))
                        .isPresent(),
                batchSystem::standIns,
                pid -> node.commands().answerFor(pid, job.id(), target.staysOnNode()),
                target.staysOnNode(),
                isFrozen);
        JobInventory inventory = JobInventory.of(members, scope, relays, root);
        List<ContainerFiles> containers = new ArrayList<>();
        try {
            for (Containers.Found found : inventory.containers()) {
                addContainer(found, inventory, containers);
            }
            if (!batchSystem.keepsLimits()) {
                NodeTies.checkControlGroups(root, members, inventory.findings());
            }
            long sinceMillis = node.isFirstHome() ? job.startedMillis() - START_TOLERANCE_MILLIS : 0;
            SystemVObjects systemV =
                    new SystemVObjects(agent, members, inventory.attachments(), sinceMillis, inventory.findings());
            ScratchListing listing = scratch.list(inventory, hasOwnDirectories ? 0 : sinceMillis);
            sources.avoidWatched(inventory);
            sources.checkTemporaryDirectories(members, inventory);
            sources.compare(inventory, waitsForHashes);
            List<JobFile> files = inventory.files().stream()
                    .map(file -> containers.stream().anyMatch(container -> container.owns(file))
                            ? new JobFile.InContainer()
                            : sources.sourceOf(file, inventory, listing))
                    .toList();
            new CopyChecks(agent, inventory, files).check(listing.entries());
            if (target.staysOnNode()) {
                RollbackChecks.check(inventory, target);
            }
            if (target.staysOnNode() && job.keeperPid() == 0 && !target.assumesGuard()) {
                InPlaceChecks.check(inventory);
            }
            if (!isFrozen) {
                target.roomIn(scope.scratchDirectories())
                        .ifPresent(rooms -> JobScratch.checkRoom(rooms, inventory, listing.entries(), files));
            }
            if (target.isStorage()
                    && !(inventory.callerStreams().isEmpty() && relays.relays().isEmpty())) {
                inventory
                        .findings()
                        .block(
                                Obstacle.STREAM,
                                0,
                                "the job uses a terminal, pipe or local file of its caller, which a stored job cannot keep; use --nohup");
            }
            return new Examination(
                    inventory, listing.entries(), listing::pathOf, files, containers, systemV, relays.relays());
        } catch (IOException | RuntimeException e) {
            containers.forEach(ContainerFiles::close);
            inventory.close();
            throw e;
        }
    }

    /** Adds the findings about a frozen job that follow from the registers of its main threads, by their pids. */
    public void checkThreads(Examination frozen, Map<Integer, Registers> mainThreads) {
        node.link()
                .filter(_ -> target.staysOnNode())
                .ifPresent(link -> RollbackChecks.checkBatchSystem(frozen.inventory(), link, batchSystem, mainThreads));
    }

    private void addContainer(Containers.Found found, JobInventory inventory, List<ContainerFiles> containers)
            throws IOException {
        try {
            containers.add(new ContainerFiles(root, agent.user(), found));
            containers.getLast().read(root, agent, inventory);
        } catch (IOException | KernelException e) {
            if (ProcessId.of(found.firstPid()).isAlive()) {
                throw e;
            }
            inventory.findings().blockUnreadable(found.firstPid(), e);
        }
    }

    /**
     * Examines a running job, which changes meanwhile. So a blocker counts only if three examinations find it.
     *
     * @param waitsForHashes whether both sides get 10 s to compute the hashes of files
     */
    public Examination examineRepeatedly(Supplier<Set<Integer>> members, boolean waitsForHashes) throws IOException {
        Optional<JobFindings> earlier = Optional.empty();
        for (int attempt = 1; ; attempt++) {
            Examination result = examine(members.get(), waitsForHashes && attempt == 1, false);
            try {
                earlier.ifPresent(result.inventory().findings()::retainBlockersOf);
                if (attempt == ATTEMPTS || Verdict.of(result.reasons(), 0, 0).possible()) {
                    checkIdentity(result);
                    return result;
                }
            } catch (IOException | RuntimeException e) {
                result.close();
                throw e;
            }
            earlier = Optional.of(result.inventory().findings());
            result.close();
        }
    }

    /** Adds the warnings that are too expensive for the pause. */
    private void checkIdentity(Examination found) throws IOException {
        JobInventory inventory = found.inventory();
        HostNames hostNames =
                job.isPart() ? new HostNames("localhost", List.of()) : HostNames.ofNode(); // a part keeps its names

        hostNames.check(inventory);
        new PidFiles(
                        agent,
                        inventory,
                        hostNames,
                        job.startedMillis() - START_TOLERANCE_MILLIS,
                        !batchSystem.standsInForJob())
                .check(found.scratch());
        IdentityChecks.checkKeys(agent, inventory.findings());
    }

    /** Returns those scratch entries that the job has named. */
    public List<String> namedPaths(Examination found) {
        return scratch.namedPaths(found.scratch());
    }

    @Override
    public void close() {
        agent.close();
        root.close();
    }
}
