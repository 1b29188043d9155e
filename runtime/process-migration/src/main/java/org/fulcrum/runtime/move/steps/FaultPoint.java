package org.fulcrum.runtime.move.steps;

import java.util.List;
import java.util.Optional;

/** Points in a move, as the home node sees the move, at which tests can make something fail ({@link FaultPoints}). */
public enum FaultPoint {
    /** Leaving home: the home node has connected to the host and has read its clocks; the host has no body yet. */
    DEPART_CONNECTED(MoveKind.DEPARTURE, MoveStep.CONNECT),
    /** Leaving home: the host has created an empty body; the program still runs. */
    DEPART_PREPARED(MoveKind.DEPARTURE, MoveStep.PREPARE),
    /** Leaving home: all threads are frozen, and the journal has their state. */
    DEPART_FROZEN(MoveKind.DEPARTURE, MoveStep.FREEZE),
    /**
     * Leaving home: the program's state has been read; memory of the runtime (the scratch region) is mapped into the
     * program.
     */
    DEPART_CAPTURED(MoveKind.DEPARTURE, MoveStep.CAPTURE),
    /** Leaving home: the host has received the pages. */
    DEPART_SENT(MoveKind.DEPARTURE, MoveStep.SEND_PAGES),
    /** Leaving home: the host is ready to run the body. */
    DEPART_READY(MoveKind.DEPARTURE, MoveStep.COMPLETE),
    /** Leaving home: the body runs; the home node has not committed the move. */
    DEPART_RUNNING(MoveKind.DEPARTURE, MoveStep.START),
    /** Leaving home: the original process has the sockets and the extra thread of a deputy; no commit yet. */
    DEPART_RESERVED(MoveKind.DEPARTURE, MoveStep.RESERVE),
    /** Leaving home: the move is committed; the original process is not a deputy yet. */
    DEPART_COMMITTED(MoveKind.DEPARTURE, MoveStep.RECORD),
    /** Leaving home: the original process is now a deputy; it has not executed a call of the body yet. */
    DEPART_PARKED(MoveKind.DEPARTURE, MoveStep.PARK),
    /** From host to host: the next host has created an empty body. */
    ONWARD_PREPARED(MoveKind.ONWARD, MoveStep.CONNECT_PAGES),
    /** From host to host: the body is frozen; the home node has its image. */
    ONWARD_STOPPED(MoveKind.ONWARD, MoveStep.CAPTURE),
    /** From host to host: the next host has received the pages. */
    ONWARD_SENT(MoveKind.ONWARD, MoveStep.SEND_PAGES),
    /** From host to host: the next host is ready to run the new body. */
    ONWARD_READY(MoveKind.ONWARD, MoveStep.COMPLETE),
    /** From host to host: the new body runs; the home node has not committed the move. */
    ONWARD_RUNNING(MoveKind.ONWARD, MoveStep.START),
    /** From host to host: the move is committed; the old body still exists. */
    ONWARD_COMMITTED(MoveKind.ONWARD, MoveStep.SWITCH_OVER),
    /** Coming home: the body is frozen; the home node has its image. */
    RETURN_STOPPED(MoveKind.HOMECOMING, MoveStep.CAPTURE),
    /** Coming home: the runtime has stopped the deputy's threads. */
    RETURN_DEPUTY_STOPPED(MoveKind.HOMECOMING, MoveStep.SEND_IMAGE),
    /** Coming home: the home node has received the program's memory. */
    RETURN_RECEIVED(MoveKind.HOMECOMING, MoveStep.SEND_PAGES),
    /** Coming home: the mappings have their final protections and files; the home node has not committed the move. */
    RETURN_REBUILT(MoveKind.HOMECOMING, MoveStep.COMPLETE),
    /** Coming home: the program runs at home; the body still exists on the host. */
    RETURN_COMMITTED(MoveKind.HOMECOMING, MoveStep.SWITCH_OVER);

    private static final List<FaultPoint> ALL = List.of(values());

    private final MoveKind kind;
    private final MoveStep step;

    FaultPoint(MoveKind kind, MoveStep step) {
        this.kind = kind;
        this.step = step;
    }

    /** Returns the kind of move that reaches this point. */
    MoveKind kind() {
        return kind;
    }

    /** Returns the point that follows a step in a kind of move; empty if there is none. */
    static Optional<FaultPoint> after(MoveKind kind, MoveStep step) {
        for (FaultPoint point : ALL) {
            if (point.kind == kind && point.step == step) {
                return Optional.of(point);
            }
        }
        return Optional.empty();
    }
}
