package org.fulcrum.views.processes;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.Notice;

/** Changes the class of programs, or whether nodes may move them. Shows one notice per order. Does not use JavaFX. */
final class TermsController {
    /** Max number of requests of one order that wait for an answer at the same time. */
    static final int MAX_PENDING = 16;

    private final Operator operator;
    private final Notice.Board notices;
    private final Executor fxThread;

    TermsController(Operator operator, Notice.Board notices, Executor fxThread) {
        this.operator = operator;
        this.notices = notices;
        this.fxThread = fxThread;
    }

    /**
     * Changes the terms of programs.
     *
     * @param effect the new terms in a few words, for the notice
     */
    void change(List<ProcessKey> programs, ProcessTerms.Change change, String effect) {
        Order order = new Order(programs, change, effect);
        for (int i = 0; i < MAX_PENDING; i++) {
            order.sendNext();
        }
    }

    private final class Order {
        private final Deque<ProcessKey> unsent;
        private final ProcessTerms.Change change;
        private final String effect;
        private final int total;
        private int changed;
        private int failed;
        private String firstFailure = "";

        Order(List<ProcessKey> programs, ProcessTerms.Change change, String effect) {
            unsent = new ArrayDeque<>(programs);
            total = programs.size();
            this.change = change;
            this.effect = effect;
        }

        void sendNext() {
            ProcessKey program = unsent.poll();
            if (program != null) {
                Answer.deliver(
                        operator.changeTerms(program, change),
                        fxThread,
                        terms -> {
                            changed++;
                            answered();
                        },
                        why -> {
                            if (failed++ == 0) {
                                firstFailure = program + ": " + why;
                            }
                            answered();
                        });
            }
        }

        private void answered() {
            String programs = Formats.quantity(total, "program");
            if (changed + failed < total) {
                sendNext();
            } else if (failed == 0) {
                notices.show(Notice.of(Notice.Tone.SUCCESS, "Changed " + programs + ": " + effect + "."));
            } else {
                notices.show(Notice.of(
                        Notice.Tone.WARNING,
                        "Could not change " + Formats.count(failed) + " of " + programs + ". " + firstFailure));
            }
        }
    }
}
