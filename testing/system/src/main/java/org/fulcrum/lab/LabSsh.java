package org.fulcrum.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** An ssh server on each of several lab nodes, with a key that lets root log in from any node. */
public final class LabSsh implements AutoCloseable {
    private final Lab lab;
    private final List<String> nodes;
    private final Path config;

    /**
     * Starts the servers and waits until they accept logins. Each server sees its own home directory, which contains
     * the key.
     */
    public LabSsh(Lab lab, List<String> nodes) throws IOException {
        this.lab = lab;
        this.nodes = List.copyOf(nodes);
        Path keys = Files.createDirectories(lab.stateDirectory().resolve("ssh"));
        Path key = keys.resolve("key");
        Path hostKey = keys.resolve("host");
        lab.exec("n1", "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key.toString())
                .requireSuccess();
        lab.exec("n1", "dropbearkey", "-t", "ed25519", "-f", hostKey.toString()).requireSuccess();
        config = Files.writeString(keys.resolve("config"), """
                IdentityFile %s
                StrictHostKeyChecking no
                UserKnownHostsFile /dev/null
                LogLevel ERROR
                """.formatted(key));
        for (String node : nodes) {
            // The server has its own mounts, which disappear when it ends.
            Process unusedServer =
                    lab.startCommand(node, "unshare", "--mount", "sh", "-c", """
                    mount -t tmpfs -o mode=700 tmpfs ~ && mkdir -m 700 ~/.ssh && cp %s.pub ~/.ssh/authorized_keys &&
                        exec dropbear -F -E -s -r %s
                    """.formatted(key, hostKey));
            lab.exec("n1", "sh", "-c", "until %s %s true; do sleep 0.1; done".formatted(command(), node))
                    .requireSuccess();
        }
    }

    /** Returns the ssh command with its options, without the name of a node. */
    public String command() {
        return "ssh -F " + config;
    }

    @Override
    public void close() {
        nodes.forEach(node -> lab.exec(node, "pkill", "dropbear"));
    }
}
