package org.fulcrum.runtime.node.cli.job;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import org.fulcrum.runtime.node.cli.text.ExitStatus;
import org.fulcrum.runtime.node.cli.text.Tables;
import org.fulcrum.runtime.node.cli.text.Verb;
import org.fulcrum.runtime.node.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "kill",
        description = "Sends a signal to all processes of a job, on any node of this site.",
        footer = {
            "",
            "If the job is moving, the signal waits up to 60 s for the end of the move.",
            "",
            "Examples:",
            "  fulcrum kill j-k3v9x2mqa7fd",
            "  fulcrum kill -USR1 j-k3v9x2mqa7fd",
            "  fulcrum kill -9 n2:4711"
        })
public final class KillVerb extends Verb {
    /** The names of the signals 1 to 31 (signal(7)). */
    private static final List<String> NAMES =
            List.of(("HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT"
                            + " CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS")
                    .split(" "));

    @Parameters(
            arity = "1..*",
            hideParamSyntax = true,
            paramLabel = "[-SIGNAL] JOB",
            description =
                    "Name or number of the signal (default: TERM); then the id of the job, or one of its processes.")
    private List<String> words = List.of();

    @Override
    protected int run(LocalClient node) throws IOException {
        OptionalInt signal = signal(words.size() == 1 ? "-TERM" : words.getFirst());
        if (signal.isEmpty() || words.size() > 2) {
            return fail(
                    ExitStatus.USAGE, "expected a signal such as -TERM or -9, and one job; see fulcrum kill --help");
        }
        JsonObject request = request("job-kill");
        request.addProperty("job", words.getLast());
        request.addProperty("signal", signal.getAsInt());
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        if (json()) {
            print(answer);
        }
        return Tables.longValue(answer, "processes") > 0
                ? ExitStatus.DONE
                : fail(ExitStatus.REFUSED, "the job has no process that you may signal");
    }

    private static OptionalInt signal(String word) {
        if (word.matches("-[0-9]{1,2}")) {
            return OptionalInt.of(Integer.parseInt(word.substring(1)));
        }
        int index = NAMES.indexOf(word.toUpperCase(Locale.ROOT).replaceFirst("^-(SIG)?", ""));
        return index >= 0 && word.startsWith("-") ? OptionalInt.of(index + 1) : OptionalInt.empty();
    }
}
