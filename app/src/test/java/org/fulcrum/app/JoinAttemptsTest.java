package org.fulcrum.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.connection.Connection;
import org.fulcrum.runtime.api.connection.ConnectionSettings;
import org.fulcrum.runtime.api.connection.Connector;
import org.junit.jupiter.api.Test;

class JoinAttemptsTest {
    private static final ConnectionSettings FIRST = ConnectionSettings.of("console", "a", List.of("n1"));
    private static final ConnectionSettings SECOND = ConnectionSettings.of("console", "a", List.of("n2"));

    private final List<ConnectionSettings> tried = new ArrayList<>();
    private final List<String> retries = new ArrayList<>();
    private final JoinAttempts attempts = new JoinAttempts(new SilentSeeds(), FIRST, _ -> {}, retries::add);

    /** The user enters other seeds during the third attempt. Their cluster refuses the key. */
    private final class SilentSeeds implements Connector {
        @Override
        public Connection connect(ConnectionSettings settings, Consumer<String> progress) throws OperatorException {
            tried.add(settings);
            if (tried.size() == 3) {
                attempts.change(SECOND);
            }
            throw settings.equals(FIRST)
                    ? new OperatorException("no-seed", "silence")
                    : new OperatorException("bad-key", "wrong key");
        }

        @Override
        public Connection connectAt(String login) {
            throw new AssertionError("a join uses no ssh");
        }
    }

    @Test
    void silentSeedsAreTriedAgainUntilAnErrorThatWillStay() {
        assertEquals(
                "bad-key", assertThrows(OperatorException.class, attempts::join).code());
        assertEquals(List.of(FIRST, FIRST, FIRST, SECOND), tried);
        assertEquals(List.of("silence", "silence", "silence"), retries);
    }
}
