package org.fulcrum.views.search;

import org.fulcrum.runtime.api.ProcessKey;

/** Something that the search has found. */
public sealed interface Match {

    /** Returns the first line of the match. */
    String title();

    /** Returns the second line of the match. */
    String detail();

    /** A node, living or dead. */
    record OfNode(String title, String detail) implements Match {}

    /** The owner of programs. */
    record OfUser(String title, String detail) implements Match {}

    /** A program. */
    record OfProgram(ProcessKey key, String title, String detail) implements Match {}
}
