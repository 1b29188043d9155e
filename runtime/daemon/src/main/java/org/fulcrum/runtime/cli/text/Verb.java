package org.fulcrum.runtime.cli.text;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.fulcrum.runtime.member.socket.NoNodeException;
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

    /** The present target of a verb with a list of targets. */
    private @Nullable String target;

    private JsonObject resultOfTarget = new JsonObject();

    /** Carries out the verb through an open connection to the local node. Returns the exit status. */
    protected abstract int run(LocalClient node) throws IOException;

    @Override
    public Integer call() {
        try (LocalClient node = connect()) {
            return run(node);
        } catch (CommandException failed) {
            return fail(failed.status(), PlainText.of(String.valueOf(failed.getMessage())));
        } catch (NoNodeException none) {
            return fail(ExitStatus.NO_NODE, String.valueOf(none.getMessage()));
        } catch (IOException broken) {
            return fail(ExitStatus.NO_NODE, "lost connection to the node at " + socket + ": " + broken.getMessage());
        }
    }

    /** Opens a connection to the local node. */
    protected final LocalClient connect() throws NoNodeException {
        return LocalClient.connect(socket);
    }

    /**
     * Carries out a step for each target, also after a failure. For a list, prints the JSON of the steps as one array,
     * and returns {@link ExitStatus#PARTLY_DONE} if only some steps succeed.
     */
    public final int forEach(Targets targets, Targets.Step step) throws IOException {
        if (!targets.isList()) {
            return step.run(targets.names().getFirst());
        }
        JsonArray results = new JsonArray();
        IntSummaryStatistics statuses = new IntSummaryStatistics();
        try {
            for (String name : targets.names()) {
                target = name;
                resultOfTarget = new JsonObject();
                int status = step.run(name);
                statuses.accept(status);
                resultOfTarget.addProperty("target", name);
                resultOfTarget.addProperty("exitStatus", status);
                results.add(resultOfTarget);
            }
        } finally {
            target = null;
            if (json()) {
                print(results);
            }
        }
        return statuses.getMin() == ExitStatus.DONE && statuses.getMax() != ExitStatus.DONE
                ? ExitStatus.PARTLY_DONE
                : statuses.getMax();
    }

    public boolean json() {
        return json;
    }

    public final PrintWriter out() {
        return Objects.requireNonNull(spec).commandLine().getOut();
    }

    public final PrintWriter err() {
        return Objects.requireNonNull(spec).commandLine().getErr();
    }

    public final int fail(int status, String message) {
        err().println("fulcrum: " + (target == null || message.contains(target) ? "" : PlainText.of(target) + ": ")
                + message);
        err().flush();
        return status;
    }

    /** Prints a line on standard error. */
    public final void warn(String message) {
        err().println("fulcrum: " + PlainText.of(message));
        err().flush();
    }

    public final void print(JsonElement element) {
        if (target == null) {
            print(out(), element);
        } else {
            resultOfTarget = element.getAsJsonObject();
        }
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

    /** Sends a request and returns the answer. A refusal ends the verb. */
    public final JsonObject require(LocalClient node, JsonObject request) throws IOException {
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        if (isOk(answer)) {
            return answer;
        }
        if (json()) {
            print(answer);
        }
        throw new CommandException(statusOf(answer), answer.get("message").getAsString());
    }

    /**
     * Sends a request that may be repeated, on a new connection. Tries for 2 min, because the node may be restarting.
     */
    public final JsonObject askAgain(JsonObject request) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (!Thread.currentThread().isInterrupted()) {
            boolean isLastTry = System.nanoTime() - deadline >= 0;
            try (LocalClient node = connect()) {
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
            answer.getAsJsonArray("warnings").forEach(line -> warn(line.getAsString()));
        }
    }

    /** Prints a refusal and returns the exit status for this refusal. */
    public final int printRefusal(JsonObject answer) {
        if (json()) {
            print(answer);
        }
        return fail(statusOf(answer), PlainText.of(answer.get("message").getAsString()));
    }

    private static int statusOf(JsonObject refusal) {
        return new JsonPrimitive("bad-request").equals(refusal.get("code")) ? ExitStatus.USAGE : ExitStatus.REFUSED;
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
