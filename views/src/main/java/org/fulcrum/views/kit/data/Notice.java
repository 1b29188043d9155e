package org.fulcrum.views.kit.data;

import java.util.Optional;

/**
 * Short message to the user of the console.
 *
 * @param tone severity of the message
 * @param text text of the message, one or two sentences
 * @param action button for a follow-up action, for example to undo a move
 */
public record Notice(Tone tone, String text, Optional<Action> action) {
    /** Severity of a notice. Each severity has its own icon and colour. */
    public enum Tone {
        /** Information only. */
        NEUTRAL,
        /** An action succeeded. */
        SUCCESS,
        /** An action failed, but nothing was lost. */
        WARNING,
        /** Something was lost, for example a process. */
        DANGER
    }

    /**
     * Button in a notice.
     *
     * @param label text of the button
     * @param callback called on the JavaFX thread when the button is pressed
     */
    public record Action(String label, Runnable callback) {}

    /**
     * A question before an action that cannot be undone.
     *
     * @param text the consequences of the action
     */
    public record Question(String title, String text, Action action) {}

    /** Shows notices. Must be used on the JavaFX thread. */
    @FunctionalInterface
    public interface Board {
        /** Shows a notice. */
        void show(Notice notice);

        /** Removes a notice that no longer holds. */
        default void withdraw(Notice notice) {}

        /** Runs the action of a question only if the user confirms it. */
        default void ask(Question question) {
            show(new Notice(Tone.WARNING, question.title + " " + question.text, Optional.of(question.action)));
        }
    }

    /** Returns a notice without a button. */
    public static Notice of(Tone tone, String text) {
        return new Notice(tone, text, Optional.empty());
    }

    /** Returns a copy of this notice with a button. */
    public Notice withAction(String label, Runnable callback) {
        return new Notice(tone, text, Optional.of(new Action(label, callback)));
    }
}
