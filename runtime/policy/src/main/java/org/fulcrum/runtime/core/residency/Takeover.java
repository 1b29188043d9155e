package org.fulcrum.runtime.core.residency;

/** The treatment by a restarted runtime of a process that the previous runtime managed. */
public enum Takeover {
    /** Forget the process, because it no longer exists. */
    FORGET,
    /** Continue to manage the process, which runs at home. */
    KEEP,
    /**
     * Restore the recorded state of the process and let it run. The process was frozen at home in the middle of a move.
     */
    RESTORE,
    /** Ask the recorded host for the live copy. The original process at home is the deputy, or becomes the deputy. */
    ASK_HOST;

    /** State of a process in the runtime's journal. Only this state decides what happens to the process. */
    public enum Entry {
        /** The process runs at home. */
        HOME('H'),
        /** The process was frozen at home, and its state must be restored. */
        FROZEN('F'),
        /** The process is away. */
        AWAY('A');

        private final int code;

        Entry(char code) {
            this.code = code;
        }

        /** Returns the code of this state in the journal file. */
        public int code() {
            return code;
        }
    }

    /**
     * Returns what to do with a process.
     *
     * @param entry state of the process in the journal
     * @param exists whether the process on the home node still exists
     */
    public static Takeover of(Entry entry, boolean exists) {
        if (!exists) {
            return FORGET;
        }
        return switch (entry) {
            case HOME -> KEEP;
            case FROZEN -> RESTORE;
            case AWAY -> ASK_HOST;
        };
    }
}
