package org.fulcrum.runtime.api.readiness;

import java.util.Locale;

/** Something that Fulcrum can do with a running job. */
public enum Ability {
    MIGRATE,
    HIBERNATE,
    PROTECT;

    /** Returns the name in tables and in JSON. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
