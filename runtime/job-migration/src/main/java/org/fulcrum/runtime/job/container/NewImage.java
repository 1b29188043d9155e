package org.fulcrum.runtime.job.container;

import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.ProcessFlags.MOVE_MOUNT_F_EMPTY_PATH;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NODEV;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NOSUID;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_RDONLY;
import static org.fulcrum.runtime.abi.ProcessFlags.OPEN_TREE_CLONE;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.job.JobRefused;
import org.fulcrum.runtime.job.Obstacle;
import org.fulcrum.runtime.job.scratch.ScratchWriter;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;

/**
 * Mounts the session directory and the image of an Apptainer container again. The container's first process makes the
 * mounts, as the job's user. The server needs no capabilities, and only it reads the image.
 */
public record NewImage(ContainerImage image, Agent first) {
    private static final String SESSION = NewContainer.STAGE;
    private static final String ACTION = "mounting the image of Apptainer";

    /**
     * Covers the stage with an empty session. Returns a descriptor of the runtime for it, which keeps no other mount
     * busy.
     */
    public int mountSession() {
        first.require(ACTION, Nr.MOUNT, "tmpfs", SESSION, "tmpfs", MS_NOSUID, image.sessionOptions());
        first.require(ACTION, Nr.MKDIR, SESSION + ContainerImage.CONTENT, 0755);
        first.require(ACTION, Nr.MKDIR, SESSION + ContainerImage.ROOT, 0755);
        return first.take(first.require(ACTION, Nr.OPEN_TREE, AT_FDCWD, SESSION, OPEN_TREE_CLONE));
    }

    /**
     * Must precede {@link #mountSession}, which may cover the directory. Returns the tree for {@link #mountSandbox}.
     */
    public int openSandbox(String path) {
        return first.require(ACTION, Nr.OPEN_TREE, AT_FDCWD, path, OPEN_TREE_CLONE);
    }

    /** Like {@link #openSandbox}, for the read-only layers. Returns their trees, by their paths. */
    public Map<String, Integer> openLayers() {
        return overlay().directories().stream()
                .collect(Collectors.toMap(
                        path -> path,
                        path -> first.require(
                                "opening the overlay " + path, Nr.OPEN_TREE, AT_FDCWD, path, OPEN_TREE_CLONE)));
    }

    private Overlay overlay() {
        return image.overlay().isEmpty() ? Overlay.PLAIN : image.overlay().getFirst();
    }

    /** Mounts an image that is a directory. */
    public void mountSandbox(int tree) {
        first.require(
                ACTION, Nr.MOVE_MOUNT, tree, "", AT_FDCWD, SESSION + ContainerImage.CONTENT, MOVE_MOUNT_F_EMPTY_PATH);
    }

    /**
     * Mounts an image file, and does not wait for its server.
     *
     * @param server an agent of the job's user, which becomes the server
     * @param file a descriptor of the runtime for reading the image
     */
    public void mountFile(Container container, Agent server, int file, ImageFingerprint.Cache fingerprints)
            throws JobRefused {
        ContainerImage.Server wanted = image.server().getFirst();
        if (!wanted.fingerprint().equals(fingerprints.of(image.file(), file))) {
            throw changed(FileCalls.link(RUNTIME, "/proc/self/fd/" + file));
        }
        String program = ImageServers.program(server, wanted.program())
                .orElseThrow(() ->
                        new JobRefused(Obstacle.TARGET, "the node has no squashfuse_ll for the image of Apptainer"));
        int device = first.require("opening /dev/fuse for the image of Apptainer", Nr.OPEN, "/dev/fuse", O_RDWR);
        first.require(
                ACTION,
                Nr.MOUNT,
                "squashfuse",
                SESSION + ContainerImage.CONTENT,
                "fuse.squashfuse",
                MS_RDONLY | MS_NOSUID | MS_NODEV,
                "fd=%d,rootmode=40000,allow_other,user_id=%s,group_id=%s"
                        .formatted(
                                device,
                                Integer.toUnsignedString(container.uid()),
                                Integer.toUnsignedString(container.gid())));
        try (DescriptorPool pool = new DescriptorPool()) {
            server.execute(List.of(
                    "/usr/bin/env",
                    "-i",
                    "LD_LIBRARY_PATH=" + wanted.libraryPath(),
                    program,
                    "-f",
                    "-o",
                    "offset=" + wanted.offset() + wanted.options(),
                    "/proc/self/fd/" + server.giveBeyond(file, 3),
                    "/dev/fd/" + server.giveBeyond(pool.add(first.take(device)), 4)));
        }
    }

    /**
     * Fills the session, and mounts the overlay if the container has one. {@code agent} changes its working directory.
     */
    public void complete(
            Container container,
            UserAgent agent,
            int session,
            Map<String, Integer> layers,
            ScratchWriter.Contents contents)
            throws IOException {
        agent.require(ACTION, Nr.FCHDIR, agent.give(session));
        ScratchWriter writer = new ScratchWriter(agent);
        writer.createAll(image.session(), contents);
        writer.finishAll(image.session());
        layers.forEach((path, tree) -> {
            String point = SESSION + Overlay.LAYERS + path;
            new NewContainer(container, first).createDirectory(point);
            first.require(ACTION, Nr.MOVE_MOUNT, tree, "", AT_FDCWD, point, MOVE_MOUNT_F_EMPTY_PATH);
        });
        if (container.mounts().getFirst().source().equals(ContainerImage.ROOT)) {
            first.require(
                    ACTION,
                    Nr.MOUNT,
                    "overlay",
                    SESSION + ContainerImage.ROOT,
                    "overlay",
                    MS_NODEV,
                    overlay().mountOptions(SESSION));
        }
        String top = image.overlay().isEmpty() ? ContainerImage.CONTENT : ContainerImage.ROOT;
        for (ContainerImage.Version file : image.versions()) {
            if (!FileStatus.fromServer(first, SESSION + top + file.path())
                    .map(now -> ContainerImage.Version.of(file.path(), now))
                    .equals(Optional.of(file))) {
                throw changed(file.path() + " in its sandbox directory" + (layers.isEmpty() ? "" : " or overlay"));
            }
        }
    }

    private static JobRefused changed(String path) {
        return new JobRefused(
                Obstacle.CHANGED_FILE,
                "the image of Apptainer has changed: " + PlainText.ofBytes(path) + "; put the old one back");
    }
}
