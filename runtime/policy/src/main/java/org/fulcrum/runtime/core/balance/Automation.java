package org.fulcrum.runtime.core.balance;

import java.util.Locale;

/** Which decisions the cluster carries out automatically. */
public enum Automation {
    /** The cluster carries out no decision automatically. Each decision is only a recommendation to people. */
    MANUAL,
    /** The cluster selects the node on which a process starts. Only people move running processes. */
    PARTIAL,
    /** The cluster carries out all decisions automatically. It also moves running processes. */
    FULL;

    /** Returns whether running processes may be moved automatically. */
    public boolean movesProcesses() {
        return this == FULL;
    }

    /** Returns whether the node of a new process may be selected automatically. */
    public boolean placesProcesses() {
        return this != MANUAL;
    }

    /** Returns the name of this level in commands and in the policy, in lower case. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
