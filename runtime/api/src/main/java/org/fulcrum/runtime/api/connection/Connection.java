package org.fulcrum.runtime.api.connection;

import org.fulcrum.runtime.api.operator.Operator;

/** A console's connection to a cluster. Offers all operations of {@link Operator} until the connection is closed. */
public interface Connection extends Operator, AutoCloseable {
    /** Leaves the cluster and ends all subscriptions. Takes at most 10 s. A second call has no effect. */
    @Override
    void close();
}
