package org.fulcrum.runtime.api.request;

import java.util.Optional;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Verdict;

/**
 * A request about one process, for its home node.
 *
 * @param <R> the type of the result
 */
public sealed interface ProcessRequest<R> extends NodeRequest<R> {
    /** Runs preflight. Without a target, runs only the checks that need none. */
    record ExplainProcess(int pid, Optional<Destination> to) implements ProcessRequest<Verdict> {}

    /** Migrates the process. */
    record MigrateProcess(int pid, Destination to, MoveOrder order) implements ProcessRequest<MoveResult> {}

    /** Cancels the migration of the process, or of the job that begins with it. Returns the target. */
    record CancelMove(int pid) implements ProcessRequest<String> {}

    /** Changes what nodes may do with the process. */
    record ChangeTerms(int pid, ProcessTerms.Change change) implements ProcessRequest<ProcessTerms> {}
}
