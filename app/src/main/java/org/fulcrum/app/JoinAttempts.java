package org.fulcrum.app;

import java.util.function.Consumer;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.connection.Connection;
import org.fulcrum.runtime.api.connection.ConnectionSettings;
import org.fulcrum.runtime.api.connection.Connector;

/** Joins a cluster, and tries again for as long as no seed answers. Thread-safe. */
final class JoinAttempts {
    private final Connector connector;
    private final Consumer<String> onProgress;
    private final Consumer<String> onRetry;
    private volatile ConnectionSettings settings;

    /** Both listeners get a text for people, on the thread that joins. */
    JoinAttempts(
            Connector connector, ConnectionSettings settings, Consumer<String> onProgress, Consumer<String> onRetry) {
        this.connector = connector;
        this.settings = settings;
        this.onProgress = onProgress;
        this.onRetry = onRetry;
    }

    /** Replaces the settings for the next attempt. */
    void change(ConnectionSettings other) {
        settings = other;
    }

    ConnectionSettings settings() {
        return settings;
    }

    /** Blocks until the console has joined with the latest settings. Throws errors that another attempt cannot fix. */
    Connection join() throws OperatorException {
        while (true) {
            ConnectionSettings tried = settings;
            try {
                Connection connection = connector.connect(tried, onProgress);
                if (tried.equals(settings)) {
                    return connection;
                }
                connection.close();
            } catch (OperatorException failed) {
                if (!failed.code().equals("no-seed")) {
                    throw failed;
                }
                onRetry.accept(PlainText.of(String.valueOf(failed.getMessage())));
            }
        }
    }
}
