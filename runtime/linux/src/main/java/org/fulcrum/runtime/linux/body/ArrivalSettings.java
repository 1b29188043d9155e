package org.fulcrum.runtime.linux.body;

import org.fulcrum.runtime.linux.state.SettingsCalls;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessSettings;

/**
 * Remembers the settings with which a program has arrived on a host. The host may be unable to apply some of them, for
 * example the locking of new mappings. Unless the program changes them, they travel on to the next node. Confined to
 * the tracer thread.
 */
final class ArrivalSettings {
    private final TracedProcess process;
    private final ProcessSettings settings;
    private int deferredLocks;
    private boolean mayLock;

    /** Records the settings of a body whose threads have been restored. */
    ArrivalSettings(TracedProcess process, ProcessImage arrived) {
        this.process = process;
        settings = arrived.settings();
    }

    /**
     * Applies the settings of the whole process, just before it runs.
     *
     * @param mayLock whether the body may lock as much memory as the program at home; if not, locking new mappings
     *     would make them fail
     */
    void apply(boolean mayLock) {
        this.mayLock = mayLock;
        deferredLocks = mayLock ? 0 : settings.futureLocks();
        new SettingsCalls(process).apply(process.courier(), mayLock ? settings : settings.withFutureLocks(0));
    }

    /** Returns whether the body may lock as much memory as the program at home. */
    boolean mayLock() {
        return mayLock;
    }

    /** Records that the program has ended the locking of new mappings. */
    void dropDeferredLocks() {
        deferredLocks = 0;
    }

    /** Returns a captured image with the settings that the next node must apply. */
    ProcessImage restoreIn(ProcessImage image) {
        return image.withSettings(
                image.settings().withFutureLocks(image.settings().futureLocks() | deferredLocks));
    }
}
