package org.fulcrum.runtime.core.residency;

import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.jspecify.annotations.Nullable;

/**
 * The thread of a move or a recovery in the model. Its task is ordinary blocking code, such as the product's sequence.
 * The task passes each of its actions to this class, which performs other events until the schedule selects the action.
 * So any event may come between two actions, without a second thread of the JVM.
 */
final class ModelThread {
    /** The result of an attempt to perform an action. */
    enum Outcome {
        DONE,
        WAITING,
        FAILED
    }

    /** Created once, because stack traces would take most of the model's time. */
    private final MoveFailed failure = new MoveFailed("model", "the step has failed");

    private final World world;
    private @Nullable Runnable nextTask;
    private @Nullable IntFunction<Outcome> action;
    private Outcome outcome = Outcome.DONE;
    private boolean isWaiting;
    private boolean mayTimeOut;
    private boolean killed;

    ModelThread(World world) {
        this.world = world;
    }

    /** Sets the task that runs after the current event. */
    void start(Runnable task) {
        nextTask = task;
    }

    /** Runs the next task to its end. Returns false if there is none. */
    boolean runTask() {
        Runnable task = nextTask;
        if (task == null) {
            return false;
        }
        nextTask = null;
        killed = false;
        task.run();
        return true;
    }

    /** Ends the task, as the death of the runtime does. Its remaining actions fail and have no effect. */
    void kill() {
        killed = true;
        nextTask = null;
        action = null;
    }

    /** Attempts the pending action. Returns false if there is none, or if the action must wait. */
    boolean step(int choice) {
        if (action == null) {
            return false;
        }
        outcome = action.apply(choice);
        isWaiting = outcome == Outcome.WAITING;
        action = isWaiting ? action : null;
        return !isWaiting;
    }

    /** Lets the pending action time out. Returns false if nothing can time out now. */
    boolean timeout() {
        if (action == null || !isWaiting || !mayTimeOut) {
            return false;
        }
        action = null;
        return true;
    }

    /** Blocks until an action has ended. Returns {@link Outcome#WAITING} after a timeout. */
    Outcome await(boolean withTimeout, IntFunction<Outcome> next) {
        action = killed ? null : next;
        isWaiting = false;
        mayTimeOut = withTimeout;
        while (action != null) {
            if (!world.advance()) {
                kill();
            }
        }
        return killed ? Outcome.FAILED : outcome;
    }

    /** Performs an action that may wait, fail or time out. */
    void require(IntFunction<Outcome> next) throws MoveFailed {
        if (await(true, next) != Outcome.DONE) {
            throw failure;
        }
    }

    /** Performs an action that returns false if it fails. */
    void attempt(IntPredicate next) throws MoveFailed {
        require(choice -> next.test(choice) ? Outcome.DONE : Outcome.FAILED);
    }

    /** Performs an action that cannot fail. */
    void perform(Runnable next) {
        await(false, choice -> {
            next.run();
            return Outcome.DONE;
        });
    }
}
