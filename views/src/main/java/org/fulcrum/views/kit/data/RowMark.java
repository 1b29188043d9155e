package org.fulcrum.views.kit.data;

/** Highlights a row of a {@code SteadyTable}. Each mark is a pseudo-class of the row, with the name in lower case. */
public enum RowMark {
    /** An ordinary row. */
    NONE,
    /** A row about something that has ended normally. */
    FADED,
    /** A row about a failure. */
    WARNING,
    /** A row about a loss. */
    LOST
}
