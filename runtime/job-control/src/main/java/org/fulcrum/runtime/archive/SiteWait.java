package org.fulcrum.runtime.archive;

import java.util.OptionalLong;

/**
 * A wait for news of the other members. A node that has just started knows only a few members, and would choose the
 * wrong archivists. Some members may never send news, so the wait has a timeout. Not thread-safe.
 */
final class SiteWait {
    /** Timeout of the wait, in milliseconds. */
    static final long TIMEOUT_MILLIS = 30_000;

    private long timeoutMillis = TIMEOUT_MILLIS;
    private OptionalLong waitingSince = OptionalLong.empty();

    /** Returns whether the site is known, or has been unknown for the whole timeout. The clock must be monotonic. */
    boolean isOver(boolean siteIsKnown, long nowMillis) {
        if (siteIsKnown) {
            restart();
            return true;
        }
        waitingSince = OptionalLong.of(waitingSince.orElse(nowMillis));
        return nowMillis - waitingSince.getAsLong() >= timeoutMillis;
    }

    /** Gives the next wait the whole timeout. */
    void restart() {
        waitingSince = OptionalLong.empty();
    }

    /** Ends this wait and all later ones at once. */
    void expire() {
        timeoutMillis = 0;
    }
}
