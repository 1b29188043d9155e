package org.fulcrum.runtime.api;

/** The requested target of a move. */
public sealed interface Destination {
    /** The home node of the process. */
    record Home() implements Destination {}

    /** The node that is best for the process now. */
    record Best() implements Destination {}

    /** The node with this name. */
    record Node(String name) implements Destination {}

    /** The checkpoint directory. Only a whole job can go there. */
    record Storage() implements Destination {}

    /** Parses {@code home}, {@code best}, {@link MoveCost#STORAGE} or the name of a node. */
    static Destination parse(String text) {
        return switch (text) {
            case "home" -> new Home();
            case "best" -> new Best();
            case MoveCost.STORAGE -> new Storage();
            default -> new Node(text);
        };
    }

    /** Returns the text that {@link #parse} accepts for this target. */
    default String word() {
        return switch (this) {
            case Home h -> "home";
            case Best b -> "best";
            case Storage _ -> MoveCost.STORAGE;
            case Node n -> n.name();
        };
    }
}
