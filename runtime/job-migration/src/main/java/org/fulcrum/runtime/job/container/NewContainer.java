package org.fulcrum.runtime.job.container;

import static org.fulcrum.runtime.abi.OpenFlags.AT_EMPTY_PATH;
import static org.fulcrum.runtime.abi.OpenFlags.AT_FDCWD;
import static org.fulcrum.runtime.abi.ProcessFlags.AT_RECURSIVE;
import static org.fulcrum.runtime.abi.ProcessFlags.MNT_DETACH;
import static org.fulcrum.runtime.abi.ProcessFlags.MOVE_MOUNT_F_EMPTY_PATH;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_RDONLY;
import static org.fulcrum.runtime.abi.ProcessFlags.OPEN_TREE_CLONE;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.scratch.ScratchWriter;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.UserAgent;

/**
 * Builds the mounts of a container. Its first process does this as the job's user, so the kernel allows only what that
 * user could do.
 */
public record NewContainer(Container container, Agent first) {
    /** The new root directory covers this directory until it is complete. */
    static final String STAGE = "/tmp";

    /** Opens the sources of the bind mounts, by their points. The job's scratch files must exist. */
    public Map<String, Integer> openSources() {
        Map<String, Integer> trees = new HashMap<>();
        container.mounts().stream()
                .filter(mount -> mount.kind() == Container.Kind.BIND)
                .forEach(mount -> trees.put(mount.point(), copyOf(mount.source().isEmpty() ? "/" : mount.source())));
        return trees;
    }

    /** Gives all processes of the container their root directory. Its image must be mounted. */
    public void mount(Map<String, Integer> sources) {
        Map<String, Integer> trees = new HashMap<>(sources);
        container.mounts().stream()
                .filter(mount -> mount.kind() == Container.Kind.SESSION)
                .forEach(mount -> trees.put(mount.point(), copyOf(STAGE + mount.source())));
        for (Container.Mount mount : container.mounts()) {
            String point = STAGE + mount.point();
            switch (mount.kind()) {
                case BIND, SESSION -> attach(trees.getOrDefault(mount.point(), -1), mount);
                case INNER_BIND -> attach(copyOf(STAGE + mount.source()), mount);
                case TMPFS, PROC, DEVPTS, MQUEUE -> {
                    String type = mount.kind().name().toLowerCase(Locale.ROOT);
                    createDirectory(point);
                    first.require(
                            action(mount), Nr.MOUNT, type, point, type, mount.flags() & ~MS_RDONLY, mount.source());
                }
            }
        }
        String action = "entering the root directory of a container";
        first.require(action, Nr.CHDIR, STAGE);
        first.require(action, Nr.PIVOT_ROOT, ".", ".");
        first.require(action, Nr.UMOUNT2, ".", MNT_DETACH);
    }

    private int copyOf(String path) {
        return first.require(
                "opening " + path + " for a container", Nr.OPEN_TREE, AT_FDCWD, path, OPEN_TREE_CLONE | AT_RECURSIVE);
    }

    private void attach(int tree, Container.Mount mount) {
        String point = STAGE + mount.point();
        boolean isDirectory = first.call(Nr.FACCESSAT, tree, ".", 0) != -Errno.ENOTDIR;
        createDirectory(isDirectory ? point : FileCalls.parent(point));
        if (!isDirectory) {
            first.call(Nr.MKNOD, point, S_IFREG | 0444, 0);
        }
        setFlags(mount, tree, "", AT_EMPTY_PATH | AT_RECURSIVE, mount.recursiveFlags());
        setFlags(mount, tree, "", AT_EMPTY_PATH, mount.flags());
        first.require(action(mount), Nr.MOVE_MOUNT, tree, "", AT_FDCWD, point, MOVE_MOUNT_F_EMPTY_PATH);
        first.call(Nr.CLOSE, tree);
    }

    void createDirectory(String path) {
        if (first.call(Nr.MKDIR, path, 0755) == -Errno.ENOENT) {
            createDirectory(FileCalls.parent(path));
            first.call(Nr.MKDIR, path, 0755);
        }
    }

    /** Fills the file systems in memory, and then makes mounts read-only. The agent must see the container's mounts. */
    public void fill(UserAgent agent, ScratchWriter.Contents contents) throws IOException {
        ScratchWriter writer = new ScratchWriter(agent);
        writer.createAll(
                container.entries().stream()
                        .filter(entry -> entry.type() != S_IFDIR
                                || FileStatus.of(agent, entry.path()).isEmpty())
                        .toList(),
                contents);
        writer.finishAll(container.entries());
        container.mounts().forEach(mount -> setFlags(mount, AT_FDCWD, "/" + mount.point(), 0, mount.flags()));
    }

    private void setFlags(Container.Mount mount, int directory, String path, int how, int flags) {
        ByteBuffer attributes = longs(flags, 0, 0, 0);
        first.require(action(mount), Nr.MOUNT_SETATTR, directory, path, how, attributes, attributes.capacity());
    }

    private static String action(Container.Mount mount) {
        return "mounting " + mount.point() + "/ in a container";
    }
}
