package org.fulcrum.runtime.member.socket;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.util.Optional;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.linux.net.LocalConnection;
import org.fulcrum.runtime.linux.net.PeerCredentials;
import org.fulcrum.runtime.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connection of one local caller. Answers the caller's requests one after the other. */
final class Session {
    private static final Logger LOG = LoggerFactory.getLogger(Session.class);

    private final LocalConnection connection;
    private final VerbHandler handler;

    Session(LocalConnection connection, VerbHandler handler) {
        this.connection = connection;
        this.handler = handler;
    }

    void run() {
        try (connection) {
            Optional<String> line = connection.readLine();
            while (line.isPresent()) {
                connection.writeLine(answer(line.get()).toString());
                line = connection.readLine();
            }
        } catch (IOException ended) {
            LOG.info(LogEvent.REQUEST_REFUSED, "caller {} dropped: {}", connection.peer(), ended.getMessage());
        } catch (RuntimeException failed) {
            LOG.error(
                    LogEvent.INTERNAL_ERROR,
                    "closed the connection of caller {} after an internal error",
                    connection.peer(),
                    failed);
        }
    }

    private JsonObject answer(String line) throws IOException {
        PeerCredentials caller = connection.peer();
        try {
            return handler.handle(parse(line), caller, progress -> connection.writeLine(progress.toString()));
        } catch (OperatorException refused) {
            LOG.info(
                    LogEvent.REQUEST_REFUSED,
                    "refused a request of {}: {} ({})",
                    caller,
                    refused.getMessage(),
                    refused.code());
            return error(refused.code(), String.valueOf(refused.getMessage()));
        } catch (RuntimeException failed) {
            LOG.error(LogEvent.INTERNAL_ERROR, "request of caller {} failed", caller, failed);
            return error("internal", "internal error in the node, see its log: " + failed);
        }
    }

    private static JsonObject parse(String line) throws OperatorException {
        try {
            JsonElement parsed = JsonParser.parseString(line);
            if (parsed.isJsonObject()) {
                return parsed.getAsJsonObject();
            }
        } catch (JsonParseException | StackOverflowError notJson) {
            throw new OperatorException(
                    "bad-request", "the request is not valid JSON (" + line.length() + " characters)");
        }
        throw new OperatorException("bad-request", "the request is not a JSON object");
    }

    /** Sends an error to the caller and closes the connection. */
    void refuse(String code, String message) {
        try (connection) {
            connection.writeLine(error(code, message).toString());
        } catch (IOException gone) {
            LOG.debug("caller disconnected before the refusal was sent: {}", gone.getMessage());
        }
    }

    static JsonObject error(String code, String message) {
        JsonObject error = new JsonObject();
        error.addProperty("ok", false);
        error.addProperty("code", code);
        error.addProperty("message", message);
        return error;
    }
}
