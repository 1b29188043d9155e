package org.fulcrum.runtime.api.readiness;

import java.util.Objects;

/** A node that has not been surveyed. */
public record UnseenNode(String name, String cause) {
    /** Rejects missing values, because the record may come from a file. */
    public UnseenNode {
        Objects.requireNonNull(name);
        Objects.requireNonNull(cause);
    }
}
