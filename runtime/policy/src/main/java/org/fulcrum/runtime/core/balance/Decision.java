package org.fulcrum.runtime.core.balance;

import java.util.List;

/**
 * The decision to move a process.
 *
 * @param process id of the process
 * @param from current node of the process
 * @param to target of the move
 * @param cause reason for the move
 * @param costHere marginal cost of the process on its current node
 * @param costThere marginal cost of the process on the target
 * @param paceHere expected pace on the current node, in seconds of work per second
 * @param paceThere expected pace on the target, in seconds of work per second
 * @param gainSeconds time that the process is expected to save during the rest of its life, in seconds; can be negative
 *     if the process moves for the benefit of others
 * @param moveSeconds time that the process is expected to lose through the move, in seconds
 * @param bytes memory to transfer, in bytes
 * @param automatic whether the move is carried out automatically; otherwise it is a recommendation
 * @param situation the facts that have led to the decision, as one sentence
 * @param reasons explanation with numbers, as text for people
 */
public record Decision(
        String process,
        String from,
        String to,
        Cause cause,
        double costHere,
        double costThere,
        double paceHere,
        double paceThere,
        double gainSeconds,
        double moveSeconds,
        long bytes,
        boolean automatic,
        String situation,
        List<String> reasons) {
    /** Copies the list. */
    public Decision {
        reasons = List.copyOf(reasons);
    }

    /** Returns the cause and the situation, as the rest of a sentence that begins with the name of the process. */
    public String reason() {
        return cause.phrase() + ": " + situation;
    }
}
