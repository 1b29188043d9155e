package org.fulcrum.runtime.api;

import java.util.Locale;
import java.util.stream.Stream;

/** The cause of a move. Metrics and messages between nodes contain its {@link #word}, so the names must not change. */
public enum MoveCause {
    /** A person or a program has ordered the move. */
    ORDER,
    /** The program needs its home node, or one of its two nodes stops. */
    HOMECOMING,
    /** A node of another release has ordered the move for a cause that this release does not know. */
    OTHER,
    /** Programs with a higher priority need the node. */
    PRIORITY,
    /** The node is short of memory. */
    MEMORY,
    /** The program has exceeded its allocated time. */
    OVERDUE,
    /** The program runs faster at home, because it makes many system calls. */
    HOME,
    /** The target is less crowded. */
    LOAD,
    /** The target has faster processors. */
    SPEED,
    /** The node is being drained. */
    DRAIN,
    /** The program is placed when it starts. */
    PLACEMENT,
    /** A site was detached. */
    DETACH,
    /** A Slurm job has reached its time limit, and leaves an image. */
    TIMEOUT,
    /** A Slurm job makes room for a job that waits. */
    ROOM;

    /** Returns the cause with this word, or {@link #OTHER} if the word is unknown. */
    public static MoveCause parse(String word) {
        return Stream.of(values())
                .filter(cause -> cause.word().equals(word))
                .findFirst()
                .orElse(OTHER);
    }

    /** Returns the name in lower case. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether the only purpose of the move is to make the program faster. */
    public boolean isForSpeed() {
        return switch (this) {
            case HOME, LOAD, SPEED, PLACEMENT -> true;
            case ORDER, HOMECOMING, OTHER, PRIORITY, MEMORY, OVERDUE, DRAIN, DETACH, TIMEOUT, ROOM -> false;
        };
    }
}
