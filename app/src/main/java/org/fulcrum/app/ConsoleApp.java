package org.fulcrum.app;

import java.time.Clock;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import javafx.application.Application;
import javafx.application.Platform;
import javafx.stage.Stage;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.connection.Connection;
import org.fulcrum.runtime.api.connection.ConnectionSettings;
import org.fulcrum.runtime.api.connection.Connector;
import org.fulcrum.runtime.api.connection.ConsoleKey;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.views.kit.Theme;
import org.fulcrum.views.kit.data.Answer;
import org.fulcrum.views.kit.data.SnapshotFeed;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The console. Joins a cluster, then shows the cluster in its windows. */
public final class ConsoleApp extends Application {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleApp.class);

    private static final Duration RECONNECT_INTERVAL = Duration.ofSeconds(2);

    private final ConsolePreferences preferences = ConsolePreferences.ofUser();
    private final ConsoleOptions options = new ConsoleOptions();
    private @Nullable ConsoleWindows windows;
    private @Nullable ConnectionForm form;
    private @Nullable SnapshotFeed screenshotFeed;
    private @Nullable Connection connection;
    private @Nullable JoinAttempts attempts;
    private ConsoleKey key = new ConsoleKey.Default();
    private boolean stopped;

    @Override
    public void start(Stage stage) {
        options.parser().parseArgs(getParameters().getRaw().toArray(String[]::new));
        Theme theme = options.theme == null ? preferences.theme() : Theme.parse(options.theme);
        WindowSize size = options.size == null ? preferences.size() : options.size;
        windows = new ConsoleWindows(stage, preferences, theme, size, Shutdown::exit);
        showConnectionForm();
    }

    private ConsoleWindows windows() {
        return Objects.requireNonNull(windows);
    }

    private void showConnectionForm() {
        ConnectionForm form = new ConnectionForm(preferences, settings -> join(settings.withKey(key)));
        this.form = form;
        windows().showForm(form);
        try {
            options.warnings().forEach(line -> System.err.println("fulcrum: warning: " + line));
            key = options.key();
            if (options.login != null) {
                logIn(form, options.login);
            } else {
                options.settings().ifPresent(this::join);
            }
        } catch (InvalidFileException | IllegalArgumentException unreadable) {
            form.showFailure(
                    "cannot read the connection settings: " + PlainText.of(String.valueOf(unreadable.getMessage())));
        }
    }

    private void join(ConnectionSettings settings) {
        if (form != null) {
            form.showJoining(settings);
        }
        if (attempts != null) {
            attempts.change(settings);
            return;
        }
        JoinAttempts next =
                new JoinAttempts(Connector.find(), settings, text -> onForm(shown -> shown.showBusy(text)), why -> {
                    LOG.warn("cannot join the cluster, trying again: {}", why);
                    onForm(shown -> shown.showRetry(why));
                });
        attempts = next;
        connect(next::join, newConnection -> {
            ConnectionSettings used = next.settings();
            preferences.cluster(used.cluster(), used.seeds());
            showCluster(
                    newConnection,
                    "cluster %s, joined as %s through %s"
                            .formatted(used.cluster(), used.name(), String.join(", ", used.seeds())));
        });
    }

    /** Changes the form from any thread, unless the console has joined meanwhile. */
    private void onForm(Consumer<ConnectionForm> change) {
        Platform.runLater(() -> Optional.ofNullable(form).ifPresent(change));
    }

    private void logIn(ConnectionForm shown, String login) {
        shown.showBusy("Logging in at " + login + "…");
        connect(
                () -> Connector.find().connectAt(login),
                newConnection -> showCluster(newConnection, "connected through ssh at " + login));
    }

    private void connect(Callable<Connection> attempt, Consumer<Connection> connected) {
        Answer.deliver(
                CompletableFuture.supplyAsync(() -> open(attempt), Thread::startVirtualThread),
                Platform::runLater,
                newConnection -> {
                    if (stopped) {
                        newConnection.close();
                    } else {
                        connected.accept(newConnection);
                    }
                },
                this::connectingFailed);
    }

    private static Connection open(Callable<Connection> attempt) {
        try {
            return new ReconnectingConnection(attempt, Clock.systemUTC(), RECONNECT_INTERVAL);
        } catch (Exception refused) {
            throw new CompletionException(refused);
        }
    }

    private void connectingFailed(String why) {
        attempts = null;
        LOG.warn("cannot join the cluster, showing the connection form again: {}", why);
        if (form != null) {
            form.showFailure(why);
        }
    }

    private void showCluster(Connection newConnection, String description) {
        connection = newConnection;
        form = null;
        windows().showCluster(newConnection, Clock.system(ZoneId.systemDefault()), description);
        Optional.ofNullable(options.captions).ifPresent(windows()::followCaptions);
        if (options.screenshot != null) {
            ScreenshotTask order = new ScreenshotTask(
                    windows().scene(),
                    options.screenshot,
                    options.nodes,
                    options.moves,
                    options.delaySeconds,
                    this::screenshotFinished);
            screenshotFeed =
                    new SnapshotFeed(newConnection, Platform::runLater, cluster -> order.check(cluster.snapshot()));
        }
    }

    private void screenshotFinished() {
        if (options.exit) {
            Shutdown.exit();
        }
    }

    @Override
    public void stop() {
        stopped = true;
        if (screenshotFeed != null) {
            screenshotFeed.close();
        }
        if (windows != null) {
            windows.close();
        }
        if (connection != null) {
            connection.close();
        }
    }
}
