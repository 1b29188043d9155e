package org.fulcrum.runtime.member.socket;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The state of the local node, for commands that also work without a node.
 *
 * @param pid process id of the runtime; 0 for a runtime of release 0.0, which does not report it
 * @param nodes the members that the node sees, including itself
 */
public record NodeStatus(int pid, JsonArray nodes) {
    private static final long TIMEOUT_SECONDS = 15;

    /** Asks a node. Returns empty if no node is running, or if the node does not answer within 15 s. */
    public static Optional<NodeStatus> at(Path socket) {
        JsonObject request = new JsonObject();
        request.addProperty("verb", "snapshot");
        try (LocalClient node = LocalClient.connect(socket)) {
            CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS).execute(node::close);
            JsonObject answer = node.ask(request, progress -> {});
            int pid = answer.has("runtimePid") ? answer.get("runtimePid").getAsInt() : 0;
            return Optional.ofNullable(answer.getAsJsonObject("snapshot"))
                    .map(snapshot -> new NodeStatus(pid, snapshot.getAsJsonArray("nodes")));
        } catch (IOException silent) {
            return Optional.empty();
        }
    }
}
