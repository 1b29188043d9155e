package org.fulcrum.runtime.node.ssh;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.Archive;
import org.fulcrum.runtime.api.ClusterSample;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.EventList;
import org.fulcrum.runtime.api.Jobs;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.NodeSample;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.connection.Connection;
import org.fulcrum.runtime.api.job.JobSnapshot;
import org.fulcrum.runtime.api.readiness.NodeReadiness;
import org.fulcrum.runtime.api.reboot.Reboots;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.member.socket.ApiJson;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.fulcrum.runtime.member.socket.NoNodeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A console's connection to the local socket of a node, through ssh. */
public final class SshConnection implements Connection, Archive {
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
        this.latest = ask("snapshot", Map.of(), ClusterSnapshot.class);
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
                ClusterSnapshot next = ask("snapshot", Map.of(), ClusterSnapshot.class);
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

    private <T> T ask(String call, Map<String, ?> fields, Class<T> type) throws OperatorException {
        JsonObject request = ApiJson.write(fields).getAsJsonObject();
        request.addProperty("verb", "console");
        request.addProperty("call", call);
        try (LocalClient node = LocalClient.connect(tunnel.socket())) {
            JsonObject answer = node.ask(request, progress -> {});
            if (!answer.get("ok").getAsBoolean()) {
                throw new OperatorException(
                        answer.get("code").getAsString(), answer.get("message").getAsString());
            }
            return ApiJson.read(answer.get("value"), type);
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

    <T> CompletableFuture<T> call(String call, Map<String, ?> fields, Class<T> type) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return ask(call, fields, type);
                    } catch (OperatorException refused) {
                        throw new CompletionException(refused);
                    }
                },
                Thread::startVirtualThread);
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
    public CompletableFuture<Verdict> explain(ProcessKey process, Destination to) {
        return call("explain", Map.of("process", process.toString(), "to", to.word()), Verdict.class);
    }

    @Override
    public CompletableFuture<MoveResult> move(ProcessKey process, Destination to, MoveOrder order) {
        return call(
                "migrate",
                Map.of("process", process.toString(), "to", to.word(), "allowCpuMismatch", order.allowsCpuMismatch()),
                MoveResult.class);
    }

    @Override
    public CompletableFuture<String> cancel(ProcessKey process) {
        return call("cancel", Map.of("process", process.toString()), String.class);
    }

    @Override
    public CompletableFuture<ProcessTerms> changeTerms(ProcessKey process, ProcessTerms.Change change) {
        Map<String, Object> fields = new HashMap<>(Map.of("process", process.toString()));
        change.kind().ifPresent(kind -> fields.put("class", kind.word()));
        change.automatic().ifPresent(on -> fields.put("auto", on));
        change.otherSites().ifPresent(on -> fields.put("others", on));
        return call("terms", fields, ProcessTerms.class);
    }

    @Override
    public CompletableFuture<ProcessKey> adopt(int pid) {
        return CompletableFuture.failedFuture(new OperatorException(
                "observer", "a console runs no processes; run `fulcrum adopt` on the node of the process"));
    }

    @Override
    public CompletableFuture<NodeAvailability> orderNode(String node, NodeAvailability.Order order, String reason) {
        return call("standing", Map.of("node", node, "order", order, "reason", reason), NodeAvailability.class);
    }

    @Override
    public CompletableFuture<DrainPlan> drainPlan(String node) {
        return call("drain-plan", Map.of("node", node), DrainPlan.class);
    }

    @Override
    public CompletableFuture<PolicySnapshot> changePolicy(Map<String, String> changes) {
        return call("policy", Map.of("changes", changes), PolicySnapshot.class);
    }

    @Override
    public CompletableFuture<PolicySnapshot> orderSite(String site, SiteOrder order) {
        return call("site", Map.of("site", site, "order", order), PolicySnapshot.class);
    }

    @Override
    public CompletableFuture<NodeLoss> dismissLoss(String node) {
        return call("dismiss", Map.of("node", node), NodeLoss.class);
    }

    @Override
    public CompletableFuture<Access> access() {
        return call("access", Map.of(), Access.class);
    }

    @Override
    public CompletableFuture<List<NodePartners>> partners() {
        return call("partners", Map.of(), NodePartners[].class).thenApply(List::of);
    }

    @Override
    public CompletableFuture<NodeReadiness> survey(String node) {
        return call("job-survey", Map.of("node", node), NodeReadiness.class);
    }

    @Override
    public Jobs jobs() {
        return new SshJobs(this);
    }

    @Override
    public Reboots reboots() {
        return new SshReboots(this);
    }

    @Override
    public Archive archive() {
        return this;
    }

    @Override
    public CompletableFuture<EventList> events(Instant since) {
        return call("events", Map.of("since", since), EventList.class);
    }

    @Override
    public CompletableFuture<List<NodeSample>> nodeSamples(String node) {
        return call("node-samples", Map.of("node", node), NodeSample[].class).thenApply(List::of);
    }

    @Override
    public CompletableFuture<List<ClusterSample>> clusterSamples() {
        return call("cluster-samples", Map.of(), ClusterSample[].class).thenApply(List::of);
    }

    @Override
    public CompletableFuture<ClusterSnapshot> snapshotAt(Instant time) {
        return call("snapshot-at", Map.of("time", time), ClusterSnapshot.class);
    }

    @Override
    public CompletableFuture<List<JobSnapshot>> jobsAt(Instant time) {
        return call("jobs-at", Map.of("time", time), JobSnapshot[].class).thenApply(List::of);
    }

    @Override
    public void close() {
        closed = true;
        tunnel.close();
    }
}
