package org.fulcrum.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A volume of GlusterFS that the nodes of a lab mount at /mnt. Unlike the lab's own directories, it has a cache on each
 * node, and a cut link interrupts it. Its server runs on no node.
 */
public final class GlusterVolume {
    /** The line for the configuration of a node that puts the checkpoint directory on the volume. */
    public static final String STORE = "checkpoint.directory=/mnt/store";

    /** The server drops a silent client after 8 s. So no delayed call arrives after the end of a lab's lease. */
    private static final String SERVER = """
            volume brick
              type storage/posix
              option directory BRICK
            end-volume
            volume locks
              type features/locks
              subvolumes brick
            end-volume
            volume server
              type protocol/server
              option transport-type tcp
              option transport.socket.listen-port 24999
              option transport.tcp-user-timeout 8
              option transport.socket.keepalive-time 2
              option transport.socket.keepalive-interval 1
              option auth.addr.locks.allow *
              subvolumes locks
            end-volume
            """;

    private static final String CLIENT = """
            volume client
              type protocol/client
              option transport-type tcp
              option remote-host desk
              option remote-port 24999
              option remote-subvolume locks
            end-volume
            volume cache
              type performance/write-behind
              subvolumes client
            end-volume
            """;

    private final Lab lab;
    private final Path directory;

    /** Starts the server, which ends with the lab. The volume has an empty checkpoint directory. */
    public GlusterVolume(Lab lab) throws IOException {
        this.lab = lab;
        directory = Files.createDirectory(lab.stateDirectory().resolve("gluster"));
        Files.createDirectory(file(""));
        Files.writeString(directory.resolve("server"), SERVER.replace("BRICK", file("").toString()));
        Files.writeString(directory.resolve("client"), CLIENT);
        lab.script(
                        "desk",
                        "--",
                        "sh",
                        "-ec",
                        "cd $0; chmod 777 brick; install -d -m 1777 brick/store; glusterfsd -f $0/server -l $0/server.log -p $0/server.pid",
                        directory.toString())
                .requireSuccess();
    }

    /** Mounts the volume on a node, with options of glusterfs(8). The mount ends with the node's power. */
    public void mount(String node, String options) {
        lab.exec(
                        node,
                        "sh",
                        "-c",
                        "glusterfs " + options + " -f $0/client -l $0/$(hostname).log -p /tmp/gluster.pid /mnt",
                        directory.toString())
                .requireSuccess();
    }

    /** Returns the server's file for a path below /mnt. Only reading is allowed. */
    public Path file(String relative) {
        return directory.resolve("brick").resolve(relative);
    }
}
