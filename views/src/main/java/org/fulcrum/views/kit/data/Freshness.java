package org.fulcrum.views.kit.data;

/** Classifies information by its age. */
public enum Freshness {
    /** Less than {@value #STALE_MILLIS} ms old. This is the normal state. */
    FRESH,
    /** At least {@value #STALE_MILLIS} ms old. The information is shown faded. */
    STALE,
    /**
     * At least {@value #SILENT_MILLIS} ms old, so the node may be gone. The information is shown faded and marked
     * "silent".
     */
    SILENT;

    /** Age from which information is stale, in milliseconds. */
    public static final long STALE_MILLIS = 5_000;

    /** Age from which a node is shown as silent, in milliseconds. */
    public static final long SILENT_MILLIS = 20_000;

    /** Returns the freshness of information from its age in milliseconds. */
    public static Freshness of(long ageMillis) {
        if (ageMillis >= SILENT_MILLIS) {
            return SILENT;
        }
        return ageMillis >= STALE_MILLIS ? STALE : FRESH;
    }
}
