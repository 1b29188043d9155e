package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.job.container.Container;
import org.fulcrum.runtime.job.container.Containers;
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

    ContainerFiles(Agent root, JobUser user, Containers.Found found) {
        this.found = found;
        agent = new UserAgent(root.fork(0, 0, SIGCHLD), user, found.firstPid());
        listing = new ScratchListing(agent);
    }

    /** Lists the file systems in memory. Must be called first. */
    void list() {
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
                found.members(), found.uid(), found.gid(), found.plan().mounts(), entries(), files);
    }

    @Override
    public void close() {
        agent.close();
    }
}
