package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.job.container.ContainerImage;
import org.fulcrum.runtime.job.container.ImageFingerprint;
import org.fulcrum.runtime.job.container.ImageServers;
import org.fulcrum.runtime.job.container.MountPlan;
import org.fulcrum.runtime.job.container.Overlay;
import org.fulcrum.runtime.job.container.RunningStarter;
import org.fulcrum.runtime.job.holding.UsedFile;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.job.scratch.ScratchListing;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.platform.JobUser;

/** Reads the session directory and the image of one Apptainer container, with the rights of the job's user. */
public final class SessionFiles implements AutoCloseable {
    private final RunningStarter starter;
    private final UsedFile image;
    private final UserAgent agent;
    private final ScratchListing listing;
    private List<ContainerImage.Server> server = List.of();

    SessionFiles(Agent root, JobUser user, RunningStarter starter, UsedFile image) {
        this.starter = starter;
        this.image = image;
        agent = new UserAgent(root.fork(0, 0, SIGCHLD), user, starter.pid());
        listing = new ScratchListing(agent);
    }

    /** Must be called first. */
    void read(ImageFingerprint.Cache fingerprints) throws IOException {
        try (DescriptorPool pool = new DescriptorPool()) {
            int fd = pool.add(agent.tryReopen(image.fd(), O_RDONLY));
            if (fd < 0) {
                throw RunningStarter.refusal(
                        starter.pid(),
                        "uses the image " + PlainText.ofBytes(image.path())
                                + ", which the job's user can no longer read");
            }
            server = image.status().type() == S_IFDIR
                    ? List.of()
                    : List.of(ImageServers.describe(starter, fd, image.path(), fingerprints.of(image.index(), fd)));
        }
        starter.enterSession(agent);
        Stream.of(ContainerImage.CONTENT, ContainerImage.ROOT, Overlay.OF_KERNEL, "/mountinfo")
                .forEach(name -> listing.skip("." + name));
        listing.includeWhiteouts();
        listing.add(".", ".");
    }

    /** Returns an agent whose working directory is the session. */
    public UserAgent agent() {
        return agent;
    }

    public List<ScratchEntry> entries() {
        return listing.entries();
    }

    List<ContainerImage.Server> server() {
        return server;
    }

    /**
     * Returns whether the sandbox directory and its further layers lack the version of a file that the job uses. An
     * overlay does not show that such a file was deleted.
     */
    boolean lacks(UsedFile file, MountPlan plan, UserAgent ofJob) {
        return server.isEmpty()
                && file.status().type() == S_IFREG
                && !has(ofJob, image.path(), file)
                && plan.overlay().stream()
                        .noneMatch(overlay -> has(agent, "." + Overlay.CHANGES, file)
                                || overlay.directories().stream().anyMatch(layer -> has(ofJob, layer, file)));
    }

    private static boolean has(UserAgent reader, String layer, UsedFile file) {
        return FileStatus.of(reader, layer + file.innerPath())
                .map(now -> ContainerImage.Version.of(file.innerPath(), now))
                .equals(Optional.of(ContainerImage.Version.of(file.innerPath(), file.status())));
    }

    /** {@code inImage} are the files that the job uses in the container's root mount. */
    ContainerImage describe(MountPlan plan, List<UsedFile> inImage) {
        return new ContainerImage(
                image.index(),
                server,
                plan.sessionOptions(),
                entries(),
                inImage.stream()
                        .filter(file -> (server.isEmpty() || plan.overlay().isPresent())
                                && file.status().type() == S_IFREG)
                        .map(file -> ContainerImage.Version.of(file.innerPath(), file.status()))
                        .toList(),
                plan.overlay().stream().toList());
    }

    @Override
    public void close() {
        agent.close();
    }
}
