package org.fulcrum.views.map.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.Verdict;

/**
 * Combines the preflight checks of several programs or jobs for one node.
 *
 * @param plural the word for several subjects
 * @param atOnce how many subjects move at the same time
 * @param check begins the check of one subject
 */
record GroupPreflight<T>(
        String plural, int atOnce, Function<T, String> nameOf, BiConsumer<T, Consumer<Preflight>> check) {
    /** Max number of programs that are checked in advance. Their home nodes check the others when they move. */
    static final int MAX_CHECKS = 32;

    /** Calls the listener immediately with the current state, and again whenever an answer arrives. */
    void request(List<T> subjects, Predicate<T> isThere, Consumer<Preflight> listener) {
        List<T> elsewhere = subjects.stream().filter(isThere.negate()).toList();
        if (elsewhere.size() <= 1) {
            check.accept(elsewhere.isEmpty() ? subjects.getFirst() : elsewhere.getFirst(), listener);
            return;
        }
        List<T> checked = elsewhere.stream().limit(MAX_CHECKS).toList();
        Map<T, Preflight> answers = new LinkedHashMap<>();
        for (T subject : checked) {
            check.accept(subject, answer -> {
                answers.put(subject, answer);
                if (answers.size() == checked.size()) {
                    listener.accept(combine(answers, elsewhere.size() - checked.size()));
                }
            });
        }
    }

    /** The move of a group is possible if at least one program may move. The reasons name those that would stay. */
    private Preflight combine(Map<T, Preflight> answers, int unchecked) {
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
        reasons.add(Reason.note("group", movable + " of " + answers.size() + " " + plural + " can move" + rest));
        long bytes = 0;
        double pauseMillis = 0;
        Queue<Double> endsMillis = new PriorityQueue<>(Collections.nCopies(atOnce, 0.0));
        for (Map.Entry<T, Preflight> entry : answers.entrySet()) {
            String name = nameOf.apply(entry.getKey());
            if (entry.getValue() instanceof Preflight.Answered(Verdict verdict)) {
                if (verdict.possible()) {
                    bytes += verdict.estimatedBytes();
                    endsMillis.add(endsMillis.remove() + verdict.estimatedTotalMillis());
                    pauseMillis = Math.max(pauseMillis, verdict.estimatedPauseMillis());
                } else {
                    reasons.add(Reason.blocker("stays", name + " stays: " + verdict.blockers()));
                }
            } else if (entry.getValue() instanceof Preflight.Unanswered(String why)) {
                reasons.add(Reason.note("unanswered", name + ": " + why));
            }
        }
        return new Preflight.Answered(
                new Verdict(!allRefused, reasons, bytes, pauseMillis, Collections.max(endsMillis)));
    }
}
