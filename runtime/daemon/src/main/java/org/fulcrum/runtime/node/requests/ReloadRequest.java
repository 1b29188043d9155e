package org.fulcrum.runtime.node.requests;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.cli.doctor.ConfigWarnings;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.runtime.member.access.NodeAccess;
import org.fulcrum.runtime.member.access.Operation;
import org.fulcrum.runtime.member.config.LiveConfig;
import org.fulcrum.runtime.security.Action;
import org.fulcrum.runtime.security.Caller;

/** Handles the request {@code reload} at the local socket. */
record ReloadRequest(LiveConfig config, NodeAccess access) {
    JsonObject answer(Caller caller) throws OperatorException {
        String self = access.people().self().name();
        try {
            caller.require(Action.RELOAD);
            LiveConfig.Changes changes = reload();
            access.auditSuccess(caller, Operation.on(Action.RELOAD, self, String.join(" ", changes.applied())));
            JsonObject answer = LocalReplies.ok("changes", new Gson().toJsonTree(changes));
            ConfigWarnings.log(config.file()).forEach(line -> LocalReplies.addWarning(answer, line));
            return answer;
        } catch (OperatorException refused) {
            throw access.auditFailure(caller, Operation.on(Action.RELOAD, self, ""), refused);
        }
    }

    private LiveConfig.Changes reload() throws OperatorException {
        try {
            return config.reload();
        } catch (InvalidFileException wrong) {
            throw new OperatorException(
                    "bad-config", wrong.getMessage() + "; the node keeps its previous configuration");
        }
    }
}
