package org.fulcrum.views.map.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOptions;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.JobCommands;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.Notice;

/** Finds an order that would work for a job that a node has refused. Each candidate gets a real check. */
record Alternatives(Operator operator, MapModel model, MoveSender moves, Executor fxThread) {
    private record Candidate(Supplier<CompletableFuture<Verdict>> check, String sentence, Notice.Action action) {}

    /** Passes the notice of the refusal to {@code found}, with a button for the first candidate that is possible. */
    void offer(JobEntry job, String node, Notice refusal, Consumer<Notice> found) {
        if (job.isStored()) {
            return;
        }
        List<Candidate> candidates = new ArrayList<>();
        candidates.add(new Candidate(
                () -> operator.jobs().explain(job.job().key(), new Destination.Best()),
                "Another node would take it.",
                new Notice.Action("Migrate to the best node", () -> moves.moveJob(job.id(), new Destination.Best()))));
        if (model.shown().filter(cluster -> cluster.jobs().canStore()).isPresent()) {
            candidates.add(new Candidate(
                    () -> operator.jobs()
                            .send(job.order(new JobAction.Explain(Optional.of(JobCommands.STORAGE), JobOptions.NONE))),
                    "It can hibernate.",
                    new Notice.Action("Hibernate", () -> moves.moveJob(job.id(), JobCommands.STORAGE))));
        }
        job.processes().stream()
                .max(Comparator.comparingDouble(ProcessSnapshot::cpuPercent))
                .ifPresent(busiest -> candidates.add(new Candidate(
                        () -> operator.explain(busiest.key(), new Destination.Node(node)),
                        "Its busiest process can run there as a guest.",
                        new Notice.Action(
                                "Move that process",
                                () -> moves.move(List.of(busiest.key()), new Destination.Node(node))))));
        tryInTurn(candidates, refusal, found);
    }

    private void tryInTurn(List<Candidate> candidates, Notice refusal, Consumer<Notice> found) {
        if (candidates.isEmpty()) {
            return;
        }
        Candidate first = candidates.getFirst();
        Runnable next = () -> tryInTurn(candidates.subList(1, candidates.size()), refusal, found);
        Answer.deliver(
                first.check.get(),
                fxThread,
                verdict -> {
                    if (verdict.possible()) {
                        found.accept(new Notice(
                                refusal.tone(), refusal.text() + " " + first.sentence, Optional.of(first.action)));
                    } else {
                        next.run();
                    }
                },
                _ -> next.run());
    }
}
