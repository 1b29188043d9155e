package org.fulcrum.runtime.api.readiness;

import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.api.Operator;

/** An operator that can also survey the jobs of the local site. Implementations are thread-safe, and do not block. */
public interface SurveyOperator extends Operator {
    /** Surveys the running jobs of one node, as {@code fulcrum survey} does. Requires the role operator. */
    CompletableFuture<NodeReadiness> survey(String node);
}
