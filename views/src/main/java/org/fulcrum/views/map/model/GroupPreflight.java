package org.fulcrum.views.map.model;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;

/** Combines the preflight checks of several programs for one node. */
final class GroupPreflight {
    /** Max number of programs that are checked in advance. Their home nodes check the others when they move. */
    static final int MAX_CHECKS = 32;

    private GroupPreflight() {}

    /** Calls the listener immediately with the current state, and again whenever an answer arrives. */
    static void request(
            PreflightCache cache, List<ProcessSnapshot> programs, String node, Consumer<Preflight> listener) {
        List<ProcessSnapshot> elsewhere = programs.stream()
                .filter(program -> !program.node().equals(node))
                .toList();
        if (elsewhere.size() <= 1) {
            cache.request(elsewhere.isEmpty() ? programs.getFirst() : elsewhere.getFirst(), node, listener);
            return;
        }
        List<ProcessSnapshot> checked = elsewhere.stream().limit(MAX_CHECKS).toList();
        Map<ProcessSnapshot, Preflight> answers = new LinkedHashMap<>();
        for (ProcessSnapshot program : checked) {
            cache.request(program, node, answer -> {
                answers.put(program, answer);
                if (answers.size() == checked.size()) {
                    listener.accept(combine(answers, elsewhere.size() - checked.size()));
                }
            });
        }
    }

    /** The move of a group is possible if at least one program may move. The reasons name those that would stay. */
    private static Preflight combine(Map<ProcessSnapshot, Preflight> answers, int unchecked) {
        if (answers.containsValue(new Preflight.Checking())) {
            return new Preflight.Checking();
        }
        if (answers.values().stream().allMatch(Preflight.Unanswered.class::isInstance)) {
            return answers.values().iterator().next();
        }
        long movable = answers.values().stream().filter(Preflight::allows).count();
        boolean allRefused = unchecked == 0 && answers.values().stream().allMatch(Preflight::refuses);
        List<Reason> reasons = new ArrayList<>();
        String rest = unchecked == 0 ? "" : "; " + unchecked + " more were not checked";
        reasons.add(Reason.note("group", movable + " of " + answers.size() + " programs can move" + rest));
        long bytes = 0;
        double pauseMillis = 0;
        for (Map.Entry<ProcessSnapshot, Preflight> entry : answers.entrySet()) {
            String name = ProcessText.shortName(entry.getKey());
            if (entry.getValue() instanceof Preflight.Answered(Verdict verdict)) {
                if (verdict.possible()) {
                    bytes += verdict.estimatedBytes();
                    pauseMillis = Math.max(pauseMillis, verdict.estimatedPauseMillis());
                } else {
                    reasons.add(Reason.blocker("stays", name + " stays: " + verdict.blockers()));
                }
            } else if (entry.getValue() instanceof Preflight.Unanswered(String why)) {
                reasons.add(Reason.note("unanswered", name + ": " + why));
            }
        }
        return new Preflight.Answered(new Verdict(!allRefused, reasons, bytes, pauseMillis));
    }
}
