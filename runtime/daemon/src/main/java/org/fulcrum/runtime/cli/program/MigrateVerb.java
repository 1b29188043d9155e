package org.fulcrum.runtime.cli.program;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.fulcrum.runtime.cli.job.DryRun;
import org.fulcrum.runtime.cli.job.MovingVerb;
import org.fulcrum.runtime.cli.job.ResetOption;
import org.fulcrum.runtime.cli.select.JobFilter;
import org.fulcrum.runtime.cli.select.NodeNames;
import org.fulcrum.runtime.cli.select.ProcessFilter;
import org.fulcrum.runtime.cli.select.ProgramWords;
import org.fulcrum.runtime.cli.table.ProcessTable;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.input.Durations;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "migrate",
        description = "Live-migrates a job or a single process to another node.",
        footer = {
            "",
            "JOB is the id, the Slurm id or the name of a job. A job leaves its old node completely.",
            "A single process leaves its files, pipes, terminal and pid at its home node.",
            "The memory is copied while the process runs. Ctrl-C or `fulcrum cancel` cancels the move.",
            "",
            "Exit status: 0 the process runs at the target; 1 refused or rolled back. After status 1, the process",
            "continues on its old node, and the reason is on standard error.",
            "Several processes move one after the other. The status is 3 if only some of them have moved.",
            "",
            "Examples:",
            "  fulcrum migrate render n2",
            "  fulcrum migrate slurm/1234 best",
            "  fulcrum migrate 4711 n2",
            "  fulcrum migrate n3:4711 home",
            "  fulcrum migrate 4711 4712 n2",
            "  fulcrum migrate --user ann --name 'python3*' best",
            "  fulcrum migrate --job 4711 n2   n2 becomes the home of the whole job",
            "  fulcrum migrate 4711 best --json",
            "  fulcrum migrate 4711 n2 --pause 50ms",
            "  fulcrum migrate 4711 n2 --allow-cpu-mismatch   even if n2 lacks instructions that the program may use",
            "  fulcrum migrate 4711 n2 --no-wait   only order the move; `fulcrum top` shows its progress"
        })
public final class MigrateVerb extends MovingVerb {

    @Parameters(
            arity = "1..*",
            hideParamSyntax = true,
            paramLabel = "[JOB|PID|NODE:PID]... NODE|home|best",
            description =
                    "The jobs or processes, unless filters select them; then the target. In NODE:PID, NODE is the home node.")
    private List<String> words = List.of();

    @Mixin
    private ProcessFilter filter = new ProcessFilter();

    @Option(
            names = "--wait",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "Wait for the end of the move (default). With --no-wait, only order the move.")
    private boolean wait = true;

    @Option(
            names = "--allow-cpu-mismatch",
            description = "Allow a target that lacks instructions the program may use. SIGILL may kill it there.")
    private boolean allowCpuMismatch;

    @Option(names = "--dry-run", description = "Only check the migration, as `fulcrum explain` does.")
    private boolean dryRun;

    @Option(names = "--nohup", description = "Detach a job from the terminals and pipes of its old node.")
    private boolean nohup;

    @Mixin
    private final ResetOption resets = new ResetOption();

    @Option(
            names = "--pause",
            paramLabel = "TIME",
            description =
                    "Wanted pause, such as 200ms or 2s (default: pauseMillis of the policy). A program that writes too fast for it is slowed down.")
    private @Nullable String pause;

    /** Creates the verb. With {@code catchesInterrupt}, Ctrl-C cancels the move. */
    public MigrateVerb(boolean catchesInterrupt) {
        super(catchesInterrupt);
    }

    @Override
    protected int run(LocalClient node) throws IOException {
        OptionalLong pauseMillis = pauseMillis();
        List<String> programs = words.subList(0, words.size() - 1);
        if (programs.isEmpty() && !filter.isSet()) {
            return fail(ExitStatus.USAGE, "give a process, or a filter such as --user; and then the target");
        }
        String to = NodeNames.of(node).resolveDestination(words.getLast());
        Set<String> arrived = new HashSet<>();
        Targets targets =
                filter.usesWords(programs) ? ProgramWords.resolve(this, node, programs) : select(node, to, arrived);
        if ((nohup || resets.isSet()) && !targets.names().stream().allMatch(filter::meansJob)) {
            return fail(ExitStatus.USAGE, (nohup ? "--nohup" : "--reset-connections") + " requires --job");
        }
        if (dryRun) {
            return new DryRun(this, node, to, nohup, resets.isSet()).check(targets, filter::meansJob);
        }
        return moveEach(
                targets,
                wait,
                next -> arrived.contains(next)
                        ? printText(next + " is already there")
                        : move(node, next, to, pauseMillis));
    }

    private OptionalLong pauseMillis() {
        return pause == null
                ? OptionalLong.empty()
                : OptionalLong.of(Durations.parse(pause)
                        .filter(Duration::isPositive)
                        .map(time -> Math.min(Integer.MAX_VALUE, time.toMillis()))
                        .orElseThrow(() -> CommandException.usage("--pause takes a time such as 200ms or 2s")));
    }

    /** Returns the programs that the filters select, and adds those that need no move to {@code arrived}. */
    private Targets select(LocalClient node, String to, Set<String> arrived) throws IOException {
        if (filter.meansWholeJobs()) {
            List<JsonObject> jobs = filter.runningJobs(this, node);
            jobs.stream()
                    .filter(row -> Tables.text(row, "home").equals(to))
                    .forEach(row -> arrived.add(Tables.text(row, "id")));
            return JobFilter.idsOf(jobs);
        }
        List<JsonObject> processes = filter.living(this, node, require(node, request("snapshot")));
        processes.stream()
                .filter(row -> Tables.text(row, "node").equals(to.equals("home") ? Tables.text(row, "home") : to)
                        && ProcessTable.state(row).matches("AT_HOME|AWAY"))
                .forEach(row -> arrived.add(ProcessTable.id(row)));
        return filter.targetsOf(processes);
    }

    private int move(LocalClient node, String process, String to, OptionalLong pauseMillis) throws IOException {
        boolean job = filter.meansJob(process);
        JsonObject request = request(job ? "job-migrate" : "migrate");
        request.addProperty(job ? "job" : "process", process);
        request.addProperty("nohup", nohup);
        request.addProperty("resetConnections", resets.isSet());
        request.addProperty("to", to);
        request.addProperty("wait", wait);
        request.addProperty("allowCpuMismatch", allowCpuMismatch);
        pauseMillis.ifPresent(millis -> request.addProperty("pauseMillis", millis));
        return send(
                node,
                request,
                job
                        ? "move ordered; `fulcrum jobs` shows its state"
                        : "move ordered; `fulcrum top` shows its progress");
    }
}
