package org.fulcrum.runtime.node.ssh;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.connection.Connection;
import org.fulcrum.runtime.api.request.Request;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.fulcrum.runtime.cluster.json.RequestJson;
import org.fulcrum.runtime.cluster.request.Answers;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.fulcrum.runtime.member.socket.NoNodeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A console's connection to the local socket of a node, through ssh. */
public final class SshConnection implements Connection {
    private static final Logger LOG = LoggerFactory.getLogger(SshConnection.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final String login;
    private final SshTunnel tunnel;
    private final List<Consumer<ClusterSnapshot>> listeners = new CopyOnWriteArrayList<>();
    private volatile ClusterSnapshot latest;
    private volatile boolean closed;

    private SshConnection(String login, SshTunnel tunnel) throws OperatorException {
        this.login = login;
        this.tunnel = tunnel;
        this.latest = askForSnapshot();
    }

    /** Logs in with an ssh program, and reads the first snapshot. */
    public static Connection open(String program, String login) throws OperatorException {
        SshTunnel tunnel;
        try {
            tunnel = SshTunnel.open(program, login);
        } catch (IOException failed) {
            throw new OperatorException("no-login", "cannot log in at " + login + ": " + failed.getMessage());
        }
        try {
            SshConnection connection = new SshConnection(login, tunnel);
            Thread.ofVirtual().name("snapshots").start(connection::poll);
            return connection;
        } catch (OperatorException failed) {
            tunnel.close();
            throw failed;
        }
    }

    private void poll() {
        boolean answered = true;
        while (!closed) {
            try {
                ClusterSnapshot next = askForSnapshot();
                latest = next;
                answered = true;
                listeners.forEach(listener -> listener.accept(next));
            } catch (OperatorException silent) {
                if (answered && !closed) {
                    LOG.warn(LogEvent.NETWORK_ERROR, "no new data, retrying: {}", silent.getMessage());
                }
                answered = false;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private ClusterSnapshot askForSnapshot() throws OperatorException {
        return ask("snapshot", Map.of(), json -> ApiJson.read(json, ClusterSnapshot.class));
    }

    private <T> T ask(String call, Map<String, ?> fields, Function<JsonElement, T> reader) throws OperatorException {
        JsonObject request = ApiJson.write(fields).getAsJsonObject();
        request.addProperty("verb", "console");
        request.addProperty("call", call);
        try (LocalClient node = LocalClient.connect(tunnel.socket())) {
            JsonObject answer = node.ask(request, progress -> {});
            if (!answer.get("ok").getAsBoolean()) {
                throw new OperatorException(
                        answer.get("code").getAsString(), answer.get("message").getAsString());
            }
            return reader.apply(answer.get("value"));
        } catch (NoNodeException noTunnel) {
            throw new OperatorException(
                    "no-login", "the ssh connection to " + login + " has ended; start the console again");
        } catch (IOException broken) {
            throw new OperatorException(
                    "no-node",
                    "no node answers at " + login
                            + "; is `fulcrum node` running there, and does sshd allow forwarding?");
        } catch (RuntimeException unreadable) {
            throw new OperatorException(
                    "wrong-answer", "the node at " + login + " may have another release: " + unreadable.getMessage());
        }
    }

    @Override
    public <R> CompletableFuture<R> send(Optional<String> node, Request<R> request) {
        return Answers.onNewThread(
                () -> RequestJson.readResult(request, resultOf(node, request).toString()));
    }

    private JsonElement resultOf(Optional<String> node, Request<?> request) throws OperatorException {
        Map<String, String> fields = new HashMap<>(Map.of("request", RequestJson.write(request)));
        node.ifPresent(name -> fields.put("node", name));
        try {
            return ask("request", fields, json -> json);
        } catch (OperatorException refused) {
            if (!refused.code().equals("unknown-verb")) {
                throw refused;
            }
            return new Release04Login((call, old) -> ask(call, old, json -> json)).resultOf(node.orElse(""), request);
        }
    }

    @Override
    public ClusterSnapshot snapshot() {
        return latest;
    }

    @Override
    public Subscription subscribe(Consumer<ClusterSnapshot> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    public void close() {
        closed = true;
        tunnel.close();
    }
}
