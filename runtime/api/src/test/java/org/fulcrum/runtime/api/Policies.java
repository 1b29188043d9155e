package org.fulcrum.runtime.api;

import java.time.Instant;
import java.util.Map;

/** The default policy, for tests that do not depend on the policy. */
public final class Policies {
    private Policies() {}

    public static PolicySnapshot defaultPolicy() {
        return new PolicySnapshot("full", 3, Map.of(), 0, "", Instant.EPOCH);
    }
}
