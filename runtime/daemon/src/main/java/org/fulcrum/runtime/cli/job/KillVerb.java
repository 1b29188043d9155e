package org.fulcrum.runtime.cli.job;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGTERM;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Stack;
import org.fulcrum.runtime.cli.select.JobFilter;
import org.fulcrum.runtime.cli.select.ProgramWords;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "kill",
        preprocessor = KillVerb.SignalWord.class,
        description = "Sends a signal to all processes of a job, on any node of this site.",
        footer = {
            "",
            "A stored job ends by HUP, INT, QUIT, KILL and TERM, and takes no other signal.",
            "If the job is moving, the signal waits up to 60 s for the end of the move.",
            "",
            "Examples:",
            "  fulcrum kill j-k3v9x2mqa7fd",
            "  fulcrum kill -USR1 j-k3v9x2mqa7fd",
            "  fulcrum kill -9 n2:4711",
            "  fulcrum kill --user ann --name 'sweep*'"
        })
public final class KillVerb extends Verb {
    /** The names of the signals 1 to 31 (signal(7)). */
    private static final List<String> NAMES =
            List.of(("HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT"
                            + " CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS")
                    .split(" "));

    @Parameters(
            arity = "0..*",
            hideParamSyntax = true,
            paramLabel = "[-SIGNAL] JOB...",
            description =
                    "Name or number of the signal (default: TERM); then the jobs, by their ids, Slurm ids, names or one of their processes.")
    private List<String> words = List.of();

    @Mixin
    private JobFilter filter = new JobFilter();

    @Option(names = "--dry-run", description = "Only list the selected jobs.")
    private boolean dryRun;

    private OptionalInt signal = OptionalInt.empty();

    /** Takes the signal out of the words. The parser would take -usr1 for the option -u, and -hup for -h. */
    static final class SignalWord implements CommandLine.IParameterPreprocessor {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli passes a Stack
        public boolean preprocess(
                Stack<String> words, CommandSpec verb, @Nullable ArgSpec none, Map<String, Object> info) {
            words.reversed().stream()
                    .filter(word -> signal(word).isPresent())
                    .findFirst()
                    .ifPresent(word -> {
                        ((KillVerb) verb.userObject()).signal = signal(word);
                        words.remove(words.lastIndexOf(word));
                    });
            return false;
        }
    }

    @Override
    protected int run(LocalClient node) throws IOException {
        if (words.stream().anyMatch(word -> word.startsWith("-"))) {
            return fail(
                    ExitStatus.USAGE, "expected a signal such as -TERM or -9, and then jobs; see fulcrum kill --help");
        }
        // A small number without its minus is more likely a signal than a process of a job.
        if (words.size() > 1 && signal.isEmpty() && words.getFirst().matches("[0-9]{1,2}")) {
            return fail(
                    ExitStatus.USAGE, "write -" + words.getFirst() + " for a signal, or -TERM in front of the jobs");
        }
        if (ProgramWords.meanAll(words) && !filter.isSet()) {
            return fail(ExitStatus.USAGE, "kill takes all only with a filter, such as --me or --user");
        }
        Targets jobs = filter.usesWords(words)
                ? ProgramWords.resolve(node, words, KillVerb::refuseBareSlurmId)
                : JobFilter.idsOf(filter.runningJobs(this, node));
        return dryRun ? DryRun.list(this, node, jobs, "signal") : forEach(jobs, job -> kill(node, job));
    }

    /** A script may pass the pid of a job that has ended. That must not kill the Slurm job with the same number. */
    private static void refuseBareSlurmId(String word, String id) {
        throw new CommandException(
                ExitStatus.REFUSED, "process " + word + " belongs to no job; for the Slurm job, write " + id);
    }

    private int kill(LocalClient node, String job) throws IOException {
        JsonObject request = request("job-kill");
        request.addProperty("job", job);
        request.addProperty("signal", signal.orElse(SIGTERM));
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
