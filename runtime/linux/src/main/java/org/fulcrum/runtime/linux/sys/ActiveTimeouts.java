package org.fulcrum.runtime.linux.sys;

import org.fulcrum.runtime.platform.OutageTimeouts;

/** Stores the timeouts that apply to all streams, bodies and deputies of this runtime. Thread-safe. */
public final class ActiveTimeouts {
    private static volatile OutageTimeouts active = OutageTimeouts.DEFAULT;

    private ActiveTimeouts() {}

    /** Sets the timeouts. Must be called before the engine starts. */
    public static void set(OutageTimeouts configured) {
        active = configured;
    }

    /** Returns the timeouts. */
    public static OutageTimeouts get() {
        return active;
    }
}
