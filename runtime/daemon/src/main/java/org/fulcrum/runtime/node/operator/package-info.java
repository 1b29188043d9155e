/**
 * Executes the queries and commands of users. {@link org.fulcrum.runtime.node.operator.ClusterOperator} receives them,
 * and passes each one to the home node of its process. {@link org.fulcrum.runtime.node.operator.HomeNodeRequests}
 * executes those for processes whose home is this node. All methods may be called from any thread.
 */
@NullMarked
package org.fulcrum.runtime.node.operator;

import org.jspecify.annotations.NullMarked;
