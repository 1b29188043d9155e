package org.fulcrum.runtime.node.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.api.request.Request;
import org.fulcrum.runtime.cluster.json.ApiJson;
import org.fulcrum.runtime.node.ssh.Release04Login;
import org.junit.jupiter.api.Test;

/** Connects the adapter of a console to the adapter of a login node, which has the calls of release 0.4. */
class Release04CallsTest {
    private static final ProcessKey PROCESS = new ProcessKey("n2", 7);
    private static final JobKey JOB = new JobKey("j-a", "n2", 7);
    private static final RebootOrder REBOOT = new RebootOrder(List.of("n1", "n2"), 2, true, "kernel");

    private record Sent(Optional<String> node, Request<?> request) {}

    /** Records each request, and answers none. */
    private record Recorder(List<Sent> sent) implements Operator {
        @Override
        public <R> CompletableFuture<R> send(Optional<String> node, Request<R> request) {
            sent.add(new Sent(node, request));
            return new CompletableFuture<>();
        }

        @Override
        public ClusterSnapshot snapshot() {
            throw new UnsupportedOperationException("a snapshot is no request");
        }

        @Override
        public Subscription subscribe(Consumer<ClusterSnapshot> listener) {
            throw new UnsupportedOperationException("a subscription is no request");
        }
    }

    private final Recorder loginNode = new Recorder(new ArrayList<>());
    private final Release04Login login = new Release04Login((call, fields) -> {
        CompletableFuture<?> unusedAnswer = Release04Calls.answer(
                call, loginNode, new RequestFields(ApiJson.write(fields).getAsJsonObject()), "n1");
        return JsonNull.INSTANCE;
    });

    private static List<CompletableFuture<?>> useEachButton(Operator console) {
        return List.of(
                console.explain(PROCESS, new Destination.Best()),
                console.move(PROCESS, new Destination.Node("n3"), MoveOrder.PLAIN.withCpuMismatchAllowed()),
                console.cancel(PROCESS),
                console.changeTerms(
                        PROCESS, new ProcessTerms.Change(Optional.of(ProcessTerms.Kind.URGENT), Optional.of(false))),
                console.orderNode("n2", NodeAvailability.Order.CORDON, "fan"),
                console.drainPlan("n2"),
                console.changePolicy(Map.of("automation", "manual")),
                console.orderSite("b", SiteOrder.DETACH),
                console.dismissLoss("n3"),
                console.access(),
                console.partners(),
                console.survey("n2"),
                console.jobs().ofNode("n2"),
                console.jobs().explain(JOB, new Destination.Storage()),
                console.jobs().cancelResume("n2", "j-a"),
                console.jobs().planDrain("n2", true, List.of("n1", "n2")),
                console.jobs().drain("n2", "fan", 60, true),
                console.jobs().drainState("n2"),
                console.jobs().free("n2", "j-a"),
                console.jobs().slurm("n2", ""),
                console.reboots().latest(),
                console.reboots().problems(REBOOT),
                console.reboots().order(REBOOT),
                console.reboots().cancel(),
                console.archive().nodeSamples("n2"),
                console.archive().clusterSamples(),
                console.archive().pastAt(Instant.ofEpochSecond(5)));
    }

    @Test
    void eachRequestOfTheConsoleArrivesUnchanged() throws OperatorException {
        Recorder console = new Recorder(new ArrayList<>());
        int count = useEachButton(console).size();

        for (Sent sent : console.sent) {
            JsonElement unusedResult = login.resultOf(sent.node.orElse(""), sent.request);
        }

        assertEquals(count, console.sent.size());
        assertEquals(console.sent, loginNode.sent.stream().distinct().toList());
    }

    @Test
    void requestWithoutACallIsRefused() {
        assertEquals(
                "other-release",
                assertThrows(OperatorException.class, () -> login.resultOf("n2", new NodeRequest.ShowKeys()))
                        .code());
    }
}
