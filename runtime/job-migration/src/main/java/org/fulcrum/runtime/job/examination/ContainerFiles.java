package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.readiness.ObstacleKind;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.container.Container;
import org.fulcrum.runtime.job.container.Containers;
import org.fulcrum.runtime.job.family.NodeTies;
import org.fulcrum.runtime.job.holding.JobFile;
import org.fulcrum.runtime.job.holding.UsedFile;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.job.scratch.ScratchListing;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.platform.JobUser;

/** Reads the files that only one container of a job sees, with the rights of the job's user. */
public final class ContainerFiles implements AutoCloseable {
    private final Containers.Found found;
    private final UserAgent agent;
    private final ScratchListing listing;
    private Optional<SessionFiles> session = Optional.empty();

    ContainerFiles(Agent root, JobUser user, Containers.Found found) {
        this.found = found;
        agent = new UserAgent(root.fork(0, 0, SIGCHLD), user, found.firstPid());
        listing = new ScratchListing(agent);
    }

    /** Lists the files, and adds the findings to the inventory. Must be called first. */
    void read(Agent root, UserAgent ofJob, JobInventory inventory) throws IOException {
        if (found.hasOwnUsers()) {
            NodeTies.checkNamespaceLimit(root, agent.user(), found.firstPid(), inventory.findings());
        }
        if (found.hasOwnIpc() && hasIpcObjects()) {
            inventory
                    .findings()
                    .block(
                            ObstacleKind.NAMESPACE,
                            found.firstPid(),
                            "the IPC namespace of its container has objects; start the container without that namespace");
        }
        session = found.starter()
                .flatMap(starter ->
                        inventory.imageOf(starter).map(image -> new SessionFiles(root, agent.user(), starter, image)));
        if (session.isPresent()) {
            session.get().read(inventory.fingerprints());
            checkSandbox(session.get(), ofJob, inventory);
            // No cache has this name. So a silent server fails the examination, and not the freeze.
            agent.call(Nr.ACCESS, "/.fulcrum-" + System.nanoTime(), 0);
        }
        listMemoryFiles();
    }

    /** A running job may write a file between the two reads of its status. */
    private void checkSandbox(SessionFiles image, UserAgent ofJob, JobInventory inventory) {
        inImage(inventory.files()).stream()
                .filter(file -> inventory.scope().isFrozen() || !file.has(UsedFile.Use.WRITTEN))
                .filter(file -> image.lacks(file, found.plan(), ofJob))
                .forEach(
                        file -> inventory
                                .findings()
                                .block(
                                        Obstacle.CHANGED_FILE,
                                        file.pid(),
                                        "it uses " + file.innerPath()
                                                + ", which was removed or replaced in its sandbox directory; put the old file back with its time, or wait for the end of the container"));
    }

    private List<UsedFile> inImage(List<UsedFile> used) {
        return used.stream()
                .filter(file -> placeOf(file)
                        .filter(place -> place.mount().point().isEmpty())
                        .isPresent())
                .toList();
    }

    /** Each table has a heading. A container without /proc may have any objects. */
    private boolean hasIpcObjects() {
        return Stream.of("shm", "sem", "msg")
                        .anyMatch(kind ->
                                agent.read("/proc/sysvipc/" + kind).lines().count() != 1)
                || found.plan().mounts().stream()
                        .anyMatch(mount -> mount.kind() == Container.Kind.MQUEUE
                                && !agent.list(mount.point()).isEmpty());
    }

    public Optional<SessionFiles> session() {
        return session;
    }

    long usedBytes() {
        return Stream.concat(entries().stream(), session.stream().flatMap(files -> files.entries().stream()))
                .mapToLong(ScratchEntry::usedBytes)
                .sum();
    }

    private void listMemoryFiles() {
        List<Container.Mount> mounts = found.plan().mounts();
        mounts.forEach(mount -> listing.skip(mount.point()));
        mounts.stream()
                .filter(mount -> mount.kind() == Container.Kind.TMPFS)
                .forEach(mount -> listing.add(mount.point(), mount.point()));
    }

    public UserAgent agent() {
        return agent;
    }

    public List<ScratchEntry> entries() {
        return listing.entries();
    }

    /** Returns whether a file has a name in a file system of this container. */
    boolean owns(UsedFile file) {
        return listing.pathOf(file.status()).isPresent()
                || placeOf(file)
                        .filter(place -> place.mount().kind() != Container.Kind.BIND)
                        .isPresent();
    }

    private Optional<Containers.Place> placeOf(UsedFile file) {
        return file.place().filter(place -> place.container().firstPid() == found.firstPid());
    }

    public Container describe(List<UsedFile> used, List<JobFile> sources) {
        List<Container.File> files = used.stream()
                .filter(file ->
                        !sources.get(file.index()).isCopied() || sources.get(file.index()) instanceof JobFile.Preserved)
                .flatMap(file -> placeOf(file)
                        .map(_ -> file.innerPath())
                        .or(() -> listing.pathOf(file.status()))
                        .map(path -> new Container.File(file.index(), path))
                        .stream())
                .toList();

        return new Container(
                found.members(),
                found.uid(),
                found.gid(),
                found.plan().mounts(),
                entries(),
                files,
                session.stream()
                        .map(own -> own.describe(found.plan(), inImage(used)))
                        .toList(),
                found.userNamespaceOf(),
                found.hasOwnIpc());
    }

    @Override
    public void close() {
        session.ifPresent(SessionFiles::close);
        agent.close();
    }
}
