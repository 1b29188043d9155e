package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFindings;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.container.Containers;
import org.fulcrum.runtime.job.holding.JobFile;
import org.fulcrum.runtime.job.holding.UsedFile;
import org.fulcrum.runtime.job.scratch.NameSearch;
import org.fulcrum.runtime.job.scratch.PathNames;
import org.fulcrum.runtime.job.scratch.ScratchClaims;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.job.scratch.ScratchListing;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.jspecify.annotations.Nullable;

/** Chooses the scratch files that move with a job, and finds their obstacles. Lives as long as one examination. */
final class JobScratch {

    private final Supplier<List<ScratchClaims.Claimant>> neighbours;
    private final Job job;
    private final boolean hasOwnDirectories;
    private final UserAgent agent;
    private final Predicate<String> isOfOtherJob;
    private @Nullable ScratchClaims claims;

    JobScratch(
            Job job,
            boolean hasOwnDirectories,
            UserAgent agent,
            Supplier<List<ScratchClaims.Claimant>> neighbours,
            Predicate<String> isOfOtherJob) {
        this.isOfOtherJob = isOfOtherJob;
        this.hasOwnDirectories = hasOwnDirectories;
        this.neighbours = neighbours;
        this.job = job;
        this.agent = agent;
    }

    /** Lists the files, and adds the findings to the inventory. */
    ScratchListing list(JobInventory inventory, long sinceMillis) {
        Map<FileStatus, String> used = new HashMap<>();
        inventory.files().forEach(file -> used.putIfAbsent(file.status(), file.path()));
        addBindSources(inventory, used);
        ScratchListing listing = new ScratchListing(agent, used, sinceMillis, () -> claims(inventory));
        inventory.scope().scratchDirectories().forEach(directory -> listing.add(directory, directory));
        JobFindings findings = inventory.findings();
        if (!listing.leftBehind().isEmpty()) {
            findings.warn(
                    Obstacle.SCRATCH,
                    0,
                    "these files are older than the job or closed to its user, and stay behind: "
                            + JobFindings.some(listing.leftBehind()) + "; `touch` a file of the user to take it along");
        }
        if (!listing.services().isEmpty()) {
            findings.warn(
                    Obstacle.SCRATCH,
                    0,
                    "a moved job cannot connect to sockets in scratch directories: "
                            + JobFindings.some(listing.services())
                            + "; if it needs them, let their servers listen in /run");
        }
        for (String directory : listing.unreadable()) {
            if (claims(inventory).job().names().reaches(directory)
                    || hasOwnDirectories
                    || isNew(directory, sinceMillis)) {
                findings.block(
                        Obstacle.SCRATCH,
                        0,
                        "the job's user may not search " + directory
                                + ", so its files cannot be copied; use `chmod u+x`");
            }
        }
        findSharedEntries(listing.entries(), inventory);
        return listing;
    }

    /**
     * A container needs the scratch files that it binds, however old they are. A setuid starter may bind more than its
     * user can.
     */
    private void addBindSources(JobInventory inventory, Map<FileStatus, String> used) {
        for (Containers.Found container : inventory.containers()) {
            for (String source : container.plan().sources()) {
                if (inventory.scope().isScratch(FileCalls.parent(source))) {
                    FileStatus.of(agent, source).ifPresent(status -> used.putIfAbsent(status, source));
                }
                if (!container.hasOwnUsers() && agent.call(Nr.ACCESS, source, 0) != 0) {
                    inventory
                            .findings()
                            .block(
                                    ObstacleKind.NAMESPACE,
                                    container.firstPid(),
                                    "its container binds " + source
                                            + ", which the job's user cannot reach; wait for its end");
                }
            }
        }
    }

    private boolean isNew(String path, long sinceMillis) {
        return FileStatus.of(agent, path)
                .filter(status -> agent.owns(status) && millis(status.changedNanos()) >= sinceMillis)
                .isPresent();
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    /**
     * A moved job has directories of its own. The search is too slow for the pause, so entries that appear after it
     * count as unnamed.
     */
    private ScratchClaims claims(JobInventory inventory) {
        if (claims == null) {
            claims = hasOwnDirectories
                    ? ScratchClaims.none()
                    : (inventory.scope().isFrozen() ? ScratchClaims.none() : search(inventory)).with(isOfOtherJob);
        }
        return claims;
    }

    private ScratchClaims search(JobInventory inventory) {
        NameSearch search = new NameSearch(inventory.scope().scratchDirectories());
        search.inScripts(
                agent,
                inventory.files().stream()
                        .filter(file -> file.has(UsedFile.Use.SCRIPT))
                        .map(UsedFile::fd)
                        .toList());
        PathNames names = search.inProcesses(inventory.filesByPid().keySet());
        return new ScratchClaims(
                new ScratchClaims.Claimant(job.id(), job.startedMillis(), true, names), neighbours.get());
    }

    /** Returns the paths that the job names among some entries. Jobs that move later leave these entries here. */
    List<String> namedPaths(List<ScratchEntry> entries) {
        PathNames names = claims == null ? new PathNames() : claims.job().names();
        return entries.stream().map(ScratchEntry::path).filter(names::names).toList();
    }

    private void findSharedEntries(List<ScratchEntry> entries, JobInventory inventory) {
        for (ScratchEntry entry : entries) {
            String path = entry.path();
            long modifiedMillis = millis(entry.modifiedNanos());
            ScratchClaims all = claims(inventory);
            Optional<ScratchClaims.Claimant> sharer = Optional.empty();
            if (entry.type() != S_IFDIR) {
                sharer = all.sharerOfFile(path, entry.size(), modifiedMillis, System.currentTimeMillis());
            } else if (all.mayBeShared(path, modifiedMillis) && !isCommonPlace(path, inventory)) {
                sharer = all.sharerOfDirectory(path, agent.list(path, 2), modifiedMillis);
            }
            sharer.filter(_ -> agent.owns(path)).ifPresent(other -> reportSharer(other, path, inventory));
        }
    }

    /** A checkpoint separates the two jobs only after a crash. */
    private static void reportSharer(ScratchClaims.Claimant other, String path, JobInventory inventory) {
        String text = "job " + other.id() + " uses " + path + " too, and would not see the changes to a copy; ";
        if (inventory.scope().staysOnNode()) {
            inventory.findings().warn(Obstacle.OUTSIDER, 0, text + "keep it on shared storage");
        } else {
            inventory
                    .findings()
                    .block(
                            Obstacle.OUTSIDER,
                            0,
                            text + "wait until one of the jobs has ended, or keep it on shared storage");
        }
    }

    /** Returns whether jobs use a directory as a place for their own files, and not as a lock. */
    private boolean isCommonPlace(String directory, JobInventory inventory) {
        return FileCalls.name(directory).contains(job.user())
                || inventory.files().stream()
                        .anyMatch(file ->
                                !file.has(UsedFile.Use.LOCKED) && file.path().equals(directory))
                || inventory.filesByPid().keySet().stream()
                        .map(pid -> ProcFs.environment(pid).getOrDefault("TMPDIR", ""))
                        .anyMatch(temporary -> FileCalls.isIn(temporary, directory));
    }

    /** Checks the room in the scratch directories of the target. Copies without a name go to /tmp. */
    static void checkRoom(
            List<FileCalls.Room> rooms, JobInventory inventory, List<ScratchEntry> entries, List<JobFile> sources) {
        long copyBytes = inventory.files().stream()
                .filter(file -> sources.get(file.index()) instanceof JobFile.Copy)
                .mapToLong(file -> file.status().usedBytes())
                .sum();
        List<String> directories = inventory.scope().scratchDirectories();
        if (rooms.size() != directories.size()) {
            inventory
                    .findings()
                    .block(
                            Obstacle.TARGET,
                            0,
                            "the target has other scratch directories; give run.scratch the same value on all nodes");
            return;
        }
        Map<Long, Long> bytesByDevice = new HashMap<>();
        Map<Long, Long> entriesByDevice = new HashMap<>();
        for (int i = 0; i < rooms.size(); i++) {
            String directory = directories.get(i);
            FileCalls.Room room = rooms.get(i);
            List<ScratchEntry> inside = entries.stream()
                    .filter(entry -> FileCalls.isIn(entry.path(), directory))
                    .toList();
            long bytes = inside.stream()
                            .filter(ScratchEntry::hasContent)
                            .mapToLong(ScratchEntry::usedBytes)
                            .sum()
                    + (directory.equals("/tmp") ? copyBytes : 0);
            if (bytesByDevice.merge(room.device(), bytes, Long::sum) > room.bytes() && bytes > 0) {
                // The text has no sizes, because only a finding that several examinations repeat counts.
                inventory
                        .findings()
                        .block(
                                Obstacle.SCRATCH,
                                0,
                                "the job's files do not fit into " + directory
                                        + " on the target; free some room there, or choose another node");
            }
            if (entriesByDevice.merge(room.device(), (long) inside.size(), Long::sum) > room.entries()
                    && !inside.isEmpty()) {
                inventory
                        .findings()
                        .block(
                                Obstacle.SCRATCH,
                                0,
                                directory
                                        + " on the target has too few free inodes for the job's files; choose another node");
            }
        }
    }
}
