package org.fulcrum.views.kit;

import java.util.concurrent.Executor;
import java.util.function.Consumer;
import javafx.scene.control.MenuButton;
import javafx.scene.control.MenuItem;
import org.fulcrum.runtime.api.operator.Jobs;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.Formats;
import org.fulcrum.views.kit.data.JobEntry;
import org.fulcrum.views.kit.data.Notice;

/** A button with a menu of the signals that people send to jobs. */
public final class SignalMenu extends MenuButton {
    /** A signal, with its name and its usual effect. */
    public enum Signal {
        TERM(15, "ask it to end"),
        INT(2, "like Ctrl-C"),
        HUP(1, "like a closed terminal"),
        USR1(10, "many programs write a checkpoint"),
        KILL(9, "end it at once");

        private final int number;
        private final String effect;

        Signal(int number, String effect) {
            this.number = number;
            this.effect = effect;
        }

        /** Asks the user, sends this signal to all parts of a job, and shows a notice with the result. */
        public void send(JobEntry job, Jobs jobs, Notice.Board notices, Executor fxThread) {
            notices.ask(new Notice.Question(
                    "Send " + this + " to " + job.wholeName() + "?",
                    "The job ends" + (this == KILL ? "" : ", unless it handles this signal")
                            + ". Undo cannot take that back.",
                    new Notice.Action("Send " + this, () -> sendNow(job, jobs, notices, fxThread))));
        }

        private void sendNow(JobEntry job, Jobs jobs, Notice.Board notices, Executor fxThread) {
            Answer.deliver(
                    jobs.send(job.order(new JobAction.Signal(number))),
                    fxThread,
                    count -> notices.show(Notice.of(
                            Notice.Tone.NEUTRAL,
                            "Sent " + this + " to " + Formats.quantity(count, "process", "processes") + " of "
                                    + job.wholeName() + ".")),
                    why -> notices.show(
                            Notice.of(Notice.Tone.WARNING, this + " was not sent to " + job.wholeName() + ": " + why)));
        }
    }

    /** Creates the button. */
    public SignalMenu(Consumer<Signal> onChoice) {
        super("Signal");
        setMinWidth(USE_PREF_SIZE);
        for (Signal signal : Signal.values()) {
            MenuItem item = new MenuItem(signal + ": " + signal.effect);
            item.setId("signal-" + signal);
            item.setOnAction(event -> onChoice.accept(signal));
            getItems().add(item);
        }
    }
}
