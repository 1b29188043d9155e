package org.fulcrum.runtime.api;

import java.util.Optional;

/**
 * A move that is in progress or has ended recently.
 *
 * @param id number of the move, unique at the home node of the process
 * @param process process that moves
 * @param from node that the process leaves
 * @param to node that the process goes to
 * @param phase step that the move has reached
 * @param bytesDone memory transferred so far, bytes
 * @param bytesTotal memory to transfer, bytes; 0 while unknown
 * @param ageMillis time since the move was ordered, milliseconds
 * @param result outcome of the move; empty while the move is in progress
 * @param reason reason for which a node ordered the move, as the rest of a sentence about the process; empty when a
 *     person ordered the move itself. See {@link #askedBy}
 */
public record Activity(
        long id,
        ProcessKey process,
        String from,
        String to,
        MovePhase phase,
        long bytesDone,
        long bytesTotal,
        long ageMillis,
        Optional<MoveResult> result,
        String reason) {
    private static final String ORDER_MARK = " on the order of ";

    /** Returns a reason that also names the person on whose order a node acts. Reports have no other field for this. */
    public static String reasonWithPerson(String reason, String person) {
        return reason + ORDER_MARK + person;
    }

    /** Returns the person whose drain has caused this move, such as {@code root@n1}; empty for all other moves. */
    public String askedBy() {
        int mark = reason.indexOf(ORDER_MARK);
        return mark < 0 ? "" : reason.substring(mark + ORDER_MARK.length());
    }

    /** Returns a copy of this move with an age increased by {@code millis}. */
    public Activity plusAge(long millis) {
        return new Activity(id, process, from, to, phase, bytesDone, bytesTotal, ageMillis + millis, result, reason);
    }
}
