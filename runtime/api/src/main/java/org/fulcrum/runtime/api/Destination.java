package org.fulcrum.runtime.api;

/** The requested target of a move. */
public sealed interface Destination {
    /** The home node of the process. */
    record Home() implements Destination {}

    /** The node that is best for the process now. */
    record Best() implements Destination {}

    /** The node with this name. */
    record Node(String name) implements Destination {}

    /** Parses {@code home}, {@code best} or the name of a node. */
    static Destination parse(String text) {
        return switch (text) {
            case "home" -> new Home();
            case "best" -> new Best();
            default -> new Node(text);
        };
    }

    /** Returns the text that {@link #parse} accepts for this target. */
    default String word() {
        return switch (this) {
            case Home h -> "home";
            case Best b -> "best";
            case Node n -> n.name();
        };
    }
}
