package org.fulcrum.runtime.node.cli.text;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.node.socket.LocalClient;
import org.fulcrum.runtime.node.socket.NoNodeException;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The common part of all verbs that send requests to the local node. */
@Command(mixinStandardHelpOptions = true)
public abstract class Verb implements Callable<Integer> {

    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--socket",
            paramLabel = "PATH",
            description = "Socket of the local node (${DEFAULT-VALUE}); FULCRUM_SOCKET changes the default.")
    private Path socket = DefaultPaths.socket();

    @Option(names = "--json", description = "Print JSON for scripts instead of text for people.")
    private boolean json;

    /** Carries out the verb through an open connection to the local node. Returns the exit status. */
    protected abstract int run(LocalClient node) throws IOException;

    @Override
    public Integer call() {
        try (LocalClient node = LocalClient.connect(socket)) {
            return run(node);
        } catch (NoNodeException none) {
            return fail(ExitStatus.NO_NODE, String.valueOf(none.getMessage()));
        } catch (IOException broken) {
            return fail(ExitStatus.NO_NODE, "lost connection to the node at " + socket + ": " + broken.getMessage());
        }
    }

    public final boolean json() {
        return json;
    }

    public final PrintWriter out() {
        return Objects.requireNonNull(spec).commandLine().getOut();
    }

    public final PrintWriter err() {
        return Objects.requireNonNull(spec).commandLine().getErr();
    }

    public final int fail(int status, String message) {
        err().println("fulcrum: " + message);
        err().flush();
        return status;
    }

    public final void print(JsonElement element) {
        print(out(), element);
    }

    public static void print(PrintWriter out, JsonElement element) {
        out.println(PlainText.ofJson(new GsonBuilder()
                .setPrettyPrinting()
                .serializeNulls()
                .disableHtmlEscaping()
                .create()
                .toJson(element)));
        out.flush();
    }

    /**
     * Sends a request and returns the answer. {@code progress} receives the lines that the node sends before the
     * answer.
     */
    public final JsonObject ask(LocalClient node, JsonObject request, Consumer<JsonObject> progress)
            throws IOException {
        return node.ask(request, progress);
    }

    /**
     * Sends a request that may be repeated, on a new connection. Tries for 2 min, because the node may be restarting.
     */
    public final JsonObject askAgain(JsonObject request) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (!Thread.currentThread().isInterrupted()) {
            boolean isLastTry = System.nanoTime() - deadline >= 0;
            try (LocalClient node = LocalClient.connect(socket)) {
                JsonObject answer = node.ask(request, Verb::ignoreProgress);
                if (isLastTry || !new JsonPrimitive("busy").equals(answer.get("code"))) {
                    return answer;
                }
            } catch (IOException absent) {
                if (isLastTry) {
                    throw absent;
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
        }
        throw new IOException("interrupted");
    }

    /** Sends a request, and prints one field of the answer: as JSON, or as the lines that {@code format} returns. */
    public final int show(
            LocalClient node, JsonObject request, String field, Function<JsonElement, List<String>> format)
            throws IOException {
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        if (json()) {
            print(answer.get(field));
        } else {
            format.apply(answer.get(field)).forEach(out()::println);
            out().flush();
        }
        printWarnings(answer);
        return ExitStatus.DONE;
    }

    /** Prints the warnings of an answer on standard error. */
    public final void printWarnings(JsonObject answer) {
        if (answer.has("warnings")) {
            answer.getAsJsonArray("warnings")
                    .forEach(line -> err().println("fulcrum: " + PlainText.of(line.getAsString())));
            err().flush();
        }
    }

    /** Prints a refusal and returns the exit status for this refusal. */
    public final int printRefusal(JsonObject answer) {
        if (json()) {
            print(answer);
        }
        boolean usage = answer.has("code") && answer.get("code").getAsString().equals("bad-request");
        return fail(
                usage ? ExitStatus.USAGE : ExitStatus.REFUSED,
                PlainText.of(answer.get("message").getAsString()));
    }

    public static JsonObject request(String verb) {
        JsonObject request = new JsonObject();
        request.addProperty("verb", verb);
        return request;
    }

    public static boolean isOk(JsonObject answer) {
        return answer.get("ok").getAsBoolean();
    }

    public static void ignoreProgress(JsonObject progress) {}
}
