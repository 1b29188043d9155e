package org.fulcrum.views;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.Access;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.DrainPlan;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.operator.Archive;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.runtime.api.operator.Reboots;
import org.fulcrum.runtime.api.request.Request;

/** An operator for tests. Records each request. The test decides when and how the request is answered. */
public final class ScriptedOperator implements Operator {
    /** A request for a preflight check or for a move. */
    public record ProcessRequest<T>(ProcessKey process, Destination to, CompletableFuture<T> answer) {}

    public final List<ProcessRequest<Verdict>> preflightRequests = Collections.synchronizedList(new ArrayList<>());
    public final List<ProcessRequest<MoveResult>> moveRequests = Collections.synchronizedList(new ArrayList<>());
    /** A request to cordon, drain or open a node. */
    public record NodeRequest(
            String node, NodeAvailability.Order order, String reason, CompletableFuture<NodeAvailability> answer) {}

    /** A request to change the policy. */
    public record PolicyRequest(Map<String, String> changes, CompletableFuture<PolicySnapshot> answer) {}

    /** A request to detach or attach a site. */
    public record SiteRequest(String site, SiteOrder order, CompletableFuture<PolicySnapshot> answer) {}

    /** A request to change the terms of a process. */
    public record TermsRequest(
            ProcessKey process, ProcessTerms.Change change, CompletableFuture<ProcessTerms> answer) {}

    /** The answers to all further requests, by their kind. A request without an answer stays open. */
    public final Map<Class<?>, Object> answers = new ConcurrentHashMap<>();

    public final ScriptedJobs jobs = new ScriptedJobs();
    public final ScriptedReboots reboots = new ScriptedReboots();
    public final List<ProcessKey> cancelled = new CopyOnWriteArrayList<>();
    public final List<TermsRequest> termsRequests = Collections.synchronizedList(new ArrayList<>());
    public final List<NodeRequest> nodeRequests = Collections.synchronizedList(new ArrayList<>());
    public final List<CompletableFuture<DrainPlan>> planRequests = Collections.synchronizedList(new ArrayList<>());
    public final List<PolicyRequest> policyRequests = Collections.synchronizedList(new ArrayList<>());
    public final List<SiteRequest> siteRequests = Collections.synchronizedList(new ArrayList<>());
    public final List<Consumer<ClusterSnapshot>> listeners = new CopyOnWriteArrayList<>();

    @Override
    public ClusterSnapshot snapshot() {
        return Samples.cluster();
    }

    @Override
    public Subscription subscribe(Consumer<ClusterSnapshot> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    public CompletableFuture<Verdict> explain(ProcessKey process, Destination to) {
        ProcessRequest<Verdict> request = new ProcessRequest<>(process, to, new CompletableFuture<>());
        preflightRequests.add(request);
        return request.answer();
    }

    @Override
    public CompletableFuture<MoveResult> move(ProcessKey process, Destination to, MoveOrder terms) {
        ProcessRequest<MoveResult> request = new ProcessRequest<>(process, to, new CompletableFuture<>());
        moveRequests.add(request);
        return request.answer();
    }

    @Override
    public CompletableFuture<String> cancel(ProcessKey process) {
        cancelled.add(process);
        return CompletableFuture.completedFuture("n2");
    }

    @Override
    public CompletableFuture<Access> access() {
        return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<List<NodePartners>> partners() {
        return new CompletableFuture<>();
    }

    @Override
    public Jobs jobs() {
        return jobs;
    }

    @Override
    public Reboots reboots() {
        return reboots;
    }

    @Override
    public CompletableFuture<ProcessTerms> changeTerms(ProcessKey process, ProcessTerms.Change change) {
        TermsRequest request = new TermsRequest(process, change, new CompletableFuture<>());
        termsRequests.add(request);
        return request.answer();
    }

    @Override
    public Archive archive() {
        return new ScriptedArchive();
    }

    /** The nodes whose death the user has dismissed. These requests are never answered. */
    public final List<String> dismissed = new CopyOnWriteArrayList<>();

    @Override
    public CompletableFuture<NodeLoss> dismissLoss(String node) {
        dismissed.add(node);
        return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<NodeAvailability> orderNode(String node, NodeAvailability.Order order, String reason) {
        NodeRequest request = new NodeRequest(node, order, reason, new CompletableFuture<>());
        nodeRequests.add(request);
        return request.answer();
    }

    @Override
    public CompletableFuture<DrainPlan> drainPlan(String node) {
        CompletableFuture<DrainPlan> request = new CompletableFuture<>();
        planRequests.add(request);
        return request;
    }

    @Override
    public CompletableFuture<PolicySnapshot> changePolicy(Map<String, String> changes) {
        PolicyRequest request = new PolicyRequest(changes, new CompletableFuture<>());
        policyRequests.add(request);
        return request.answer();
    }

    @Override
    public CompletableFuture<PolicySnapshot> orderSite(String site, SiteOrder order) {
        SiteRequest request = new SiteRequest(site, order, new CompletableFuture<>());
        siteRequests.add(request);
        return request.answer();
    }

    @Override
    public <R> CompletableFuture<R> send(Optional<String> node, Request<R> request) {
        Object answer = answers.get(request.getClass());
        return answer == null ? new CompletableFuture<>() : CompletableFuture.completedFuture(request.cast(answer));
    }
}
