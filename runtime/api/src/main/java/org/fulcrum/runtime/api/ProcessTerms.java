package org.fulcrum.runtime.api;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The class of a managed process, and what nodes may do with the process automatically. The owner and root set these
 * values.
 *
 * @param kind class of the process
 * @param automatic whether nodes may move the process without an order from a person; a drain moves the process in any
 *     case
 * @param otherSites whether nodes may also move the process to other sites without an order from a person
 */
public record ProcessTerms(Kind kind, boolean automatic, boolean otherSites) {
    /** The default: a normal process that nodes may move automatically, but only within its site. */
    public static final ProcessTerms DEFAULT = new ProcessTerms(Kind.NORMAL, true);

    /** Creates terms with which only a person can send the process to another site. */
    public ProcessTerms(Kind kind, boolean automatic) {
        this(kind, automatic, false);
    }

    /** The classes of processes. They decide which processes get the better nodes. */
    public enum Kind {
        /** The process gets a better node before processes of the other classes. */
        URGENT,
        /** The default class. */
        NORMAL,
        /**
         * The process has exceeded its allocated time. Instead of being killed, the process moves to slower nodes
         * (paper §3.3).
         */
        OVERDUE;

        /** Returns the name of the class that people type. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns the class with this name; empty when there is none. */
        public static Optional<Kind> parse(String word) {
            return Arrays.stream(values())
                    .filter(kind -> kind.word().equals(word))
                    .findFirst();
        }
    }

    /**
     * A change of the terms.
     *
     * @param kind new value; empty to keep the old value
     * @param automatic new value; empty to keep the old value
     * @param otherSites new value; empty to keep the old value
     */
    public record Change(Optional<Kind> kind, Optional<Boolean> automatic, Optional<Boolean> otherSites) {
        /** A change that keeps all values. */
        public static final Change NONE = new Change(Optional.empty(), Optional.empty());

        /** Creates a change that keeps the old value of {@link #otherSites}. */
        public Change(Optional<Kind> kind, Optional<Boolean> automatic) {
            this(kind, automatic, Optional.empty());
        }

        /** A change that forbids nodes to move the process without an order from a person. */
        public static final Change NOT_AUTOMATIC = new Change(Optional.empty(), Optional.of(false));

        /**
         * Returns why only root may make this change; empty when the owner may make the change, too. Owners must not
         * give their own processes an advantage. Therefore only root may make a process urgent, change the class of an
         * overdue process, or forbid automatic moves of an overdue process.
         */
        public Optional<String> rootOnlyReason(ProcessTerms current) {
            ProcessTerms changed = current.with(this);
            if (changed.kind == Kind.URGENT && current.kind != Kind.URGENT) {
                return Optional.of("only root may make a process urgent");
            }
            if (current.kind == Kind.OVERDUE && changed.kind != Kind.OVERDUE) {
                return Optional.of("only root may end the class overdue");
            }
            boolean forbidsAutomaticMoves = changed.kind == Kind.OVERDUE && current.automatic && !changed.automatic;
            return forbidsAutomaticMoves
                    ? Optional.of("only root may forbid automatic migrations of an overdue process")
                    : Optional.empty();
        }
    }

    /** Returns the terms after a change. */
    public ProcessTerms with(Change change) {
        return new ProcessTerms(
                change.kind.orElse(kind), change.automatic.orElse(automatic), change.otherSites.orElse(otherSites));
    }

    /** Returns a change that sets all three values to the values of this object. */
    public Change asChange() {
        return new Change(Optional.of(kind), Optional.of(automatic), Optional.of(otherSites));
    }

    /** Returns a text for people, such as {@code overdue, not moved automatically}. */
    public String describe() {
        return kind.word()
                + (automatic ? "" : ", not moved automatically")
                + (otherSites ? ", may also move to other sites" : "");
    }
}
