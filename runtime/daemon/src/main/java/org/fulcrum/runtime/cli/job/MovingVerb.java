package org.fulcrum.runtime.cli.job;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGINT;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.cli.text.Amount;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Terminal;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.member.service.CaughtSignal;
import org.fulcrum.runtime.member.socket.LocalClient;

/** A verb that orders moves, shows their progress, and cancels them after Ctrl-C. */
public abstract class MovingVerb extends Verb {
    private static final long SHOW_AFTER_MILLIS = 1_000;

    /** A cancellation may overtake its order, and is then repeated after this time. */
    private static final long CANCEL_RETRY_NANOS = 200_000_000;

    private final long startedAt = System.nanoTime();

    private final boolean catchesInterrupt;

    private boolean progressShown;

    private volatile String process = "";

    private volatile boolean interrupted;

    /** Orders the move of one program, and returns the exit status. */
    protected interface Order {
        int give(String program) throws IOException;
    }

    /** With {@code catchesInterrupt}, Ctrl-C cancels the move. */
    protected MovingVerb(boolean catchesInterrupt) {
        this.catchesInterrupt = catchesInterrupt;
    }

    /** Orders one move after the other, and returns the exit status. */
    protected final int moveEach(Targets targets, boolean waits, Order order) throws IOException {
        if (waits && catchesInterrupt) {
            process = targets.names().getFirst();
            Thread.ofPlatform().daemon().name("Ctrl-C").start(this::cancelOnInterrupt);
        }
        return forEach(targets, next -> {
            if (interrupted && targets.isList()) {
                return fail(ExitStatus.REFUSED, "not moved, because of Ctrl-C");
            }
            process = next;
            return order.give(next);
        });
    }

    /**
     * Sends an order, prints its result, and returns the exit status.
     *
     * @param withoutResult the line for an answer that accepts the order, but has no result
     */
    protected final int send(LocalClient node, JsonObject request, String withoutResult) throws IOException {
        progressShown = false;
        JsonObject answer = node.ask(request, this::printProgress);
        if (progressShown) {
            err().println();
        }
        if (!answer.has("accepted")) {
            return printRefusal(answer);
        }
        if (json()) {
            print(answer);
        }
        if (answer.has("queuedAs")) {
            return printText(
                    subjectOf(answer) + " is queued again as " + Job.SLURM_PREFIX + Tables.text(answer, "queuedAs"));
        }
        return answer.has("result") ? printResult(answer) : printText(withoutResult);
    }

    private int printResult(JsonObject answer) {
        JsonObject result = answer.getAsJsonObject("result");
        String text = subjectOf(answer) + " " + Tables.text(result, "text");
        if (!json() && result.has("warnings")) {
            for (JsonObject warning : Tables.objects(result, "warnings")) {
                err().println("warning " + Tables.text(warning, "code") + ": " + Tables.text(warning, "text"));
            }
            err().flush();
        }
        return isOk(answer) ? printText(text) : fail(ExitStatus.REFUSED, text);
    }

    /** A Slurm job keeps the name that its user has typed, which may be that of an array's task. */
    private String subjectOf(JsonObject answer) {
        if (!answer.has("job")) {
            return process;
        }
        String id = Tables.text(answer, "job");
        if (!answer.has("slurmId")) {
            return "job " + id;
        }
        String typed = process.replaceFirst("^" + Job.SLURM_PREFIX, "").replaceFirst("/.*", "");
        return "job " + Job.SLURM_PREFIX + (typed.matches("\\d+_\\d+") ? typed : Tables.text(answer, "slurmId")) + " ("
                + id + ")";
    }

    /**
     * The first Ctrl-C cancels the move, whose result is then printed as usual. The second one ends only this command.
     */
    private void cancelOnInterrupt() {
        try {
            CaughtSignal.listen(CaughtSignal.INTERRUPT).await();
            interrupted = true;
            CountDownLatch again = CaughtSignal.listen(CaughtSignal.INTERRUPT);
            Thread.ofPlatform().daemon().name("cancel").start(this::cancel);
            again.await();
            Runtime.getRuntime().halt(128 + SIGINT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void cancel() {
        try {
            JsonObject answer = askAgain(cancellation(process));
            while (new JsonPrimitive("not-moving").equals(answer.get("code"))) {
                LockSupport.parkNanos(CANCEL_RETRY_NANOS);
                answer = askAgain(cancellation(process));
            }
            if (!isOk(answer)) {
                fail(ExitStatus.REFUSED, "cannot cancel the move: " + Tables.text(answer, "message"));
            }
        } catch (IOException e) {
            fail(ExitStatus.NO_NODE, "cannot cancel the move: " + e.getMessage());
        }
    }

    /** Prints a line unless the output is JSON, and returns the status of a success. */
    protected final int printText(String text) {
        if (!json()) {
            out().println(text);
            out().flush();
        }
        return ExitStatus.DONE;
    }

    /**
     * Shows the progress of the move in one line and overwrites this line each time. Prints nothing during the first
     * second, and nothing when standard error is not a terminal.
     */
    private void printProgress(JsonObject line) {
        JsonObject activity = line.getAsJsonObject("progress");
        boolean early = System.nanoTime() - startedAt < SHOW_AFTER_MILLIS * 1_000_000;
        if (early || activity == null || !activity.has("phase") || !Terminal.isErrorTerminal()) {
            return;
        }
        progressShown = true;
        err().print("\r\033[K%s %s → %s  %s  %s of %s  %s%s"
                .formatted(
                        process,
                        Tables.text(activity, "from"),
                        Tables.text(activity, "to"),
                        Tables.step(activity),
                        ByteSize.of(Tables.longValue(activity, "bytesDone")),
                        ByteSize.of(Tables.longValue(activity, "bytesTotal")),
                        Amount.age(Tables.longValue(activity, "ageMillis")),
                        Tables.remaining(activity)
                                .map(time -> ", about " + time + " left")
                                .orElse("")));
        err().flush();
    }

    /** Returns the request that cancels the move of a program. */
    public static JsonObject cancellation(String program) {
        JsonObject request = request("cancel");
        request.addProperty("job", program);
        return request;
    }
}
