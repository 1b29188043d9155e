package org.fulcrum.runtime.jobmanager.fence;

import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.api.ClusterEvent;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.archive.NodeArchive;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.member.access.NodeAccess;
import org.fulcrum.runtime.member.access.Operation;
import org.fulcrum.runtime.member.config.ConfiguredCommand;
import org.fulcrum.runtime.member.config.NodeConfig;
import org.fulcrum.runtime.security.Action;
import org.fulcrum.runtime.security.Caller;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@code fence.command}, and records each run in the log, the events and the audit log. */
public record FenceCommand(NodeArchive archive, NodeAccess access) implements PowerSwitch {
    private static final Logger LOG = LoggerFactory.getLogger(Fencing.class);
    private static final String REASON = "a protected job has lost its lease";

    @Override
    public boolean switchOff(String node, List<String> jobs, NodeConfig.FenceRules rules) {
        Caller runtime = Caller.runtimeOf(access.people().self().name());
        Operation operation = Operation.on(Action.FENCE, node, "ended leases: " + String.join(" ", jobs));
        LOG.warn(LogEvent.FENCE_STARTED, "running fence.command for {}; {}", node, operation.detail());
        Optional<String> failure = ConfiguredCommand.run(rules.command(), rules.timeout(), node);
        if (failure.isPresent()) {
            String text = "fence.command for " + node + " " + failure.get();
            LOG.error(LogEvent.FENCE_FAILED, "{}; its jobs restart without the proof that it is off", text);
            OperatorException unusedError =
                    access.auditFailure(runtime, operation, new OperatorException("fence-failed", text));
            archive.fenceEnded(node, ClusterEvent.Result.FAILED, text, REASON);
            return false;
        }
        LOG.warn(LogEvent.FENCE_DONE, "fence.command has switched {} off", node);
        access.auditSuccess(runtime, operation);
        archive.fenceEnded(node, ClusterEvent.Result.DONE, "fence.command has switched " + node + " off", REASON);
        return true;
    }

    @Override
    public void reportSpared(String node, String cause) {
        String text = node + " is not switched off: " + cause;
        LOG.warn(LogEvent.FENCE_SKIPPED, "{}", text);
        archive.fenceEnded(node, ClusterEvent.Result.REFUSED, text, REASON);
    }
}
