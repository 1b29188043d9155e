package org.fulcrum.runtime.move.steps;

/** The steps of {@link Move}, in their order. A {@link FaultPoint} lies directly after a step. */
enum MoveStep {
    CONNECT,
    PREPARE,
    CONNECT_PAGES,
    FREEZE,
    CAPTURE,
    SEND_IMAGE,
    SEND_PAGES,
    COMPLETE,
    START,
    RESERVE,
    RECORD,
    PARK,
    SWITCH_OVER
}
