package org.fulcrum.runtime.cli.job;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.fulcrum.runtime.cli.select.JobFilter;
import org.fulcrum.runtime.cli.select.NodeNames;
import org.fulcrum.runtime.cli.select.ProgramWords;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.TimeLimitConverter;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "resume",
        description = "Lets stored jobs continue, with their ids, pids, output and scratch files.",
        footer = {
            "",
            "Two copies of a job never run. Ctrl-C or `fulcrum cancel` cancels the order.",
            "",
            "Exit status: 0 the job runs, or is queued after a timeout; 1 refused, and the job stays stored; 3 only some have resumed.",
            "",
            "Examples:",
            "  fulcrum resume j-k3v9x2mqa7fd",
            "  fulcrum resume j-k3v9x2mqa7fd n2",
            "  fulcrum resume slurm/4711 --time 4:00:00",
            "  fulcrum resume --me"
        })
public final class ResumeVerb extends MovingVerb {
    @Parameters(
            arity = "0..*",
            hideParamSyntax = true,
            paramLabel = "JOB... [NODE|best]",
            description = "The jobs, unless filters select them; then the node (default: best).")
    private List<String> words = List.of();

    @Mixin
    private JobFilter filter = new JobFilter();

    @Option(
            names = "--time",
            paramLabel = "TIME",
            converter = TimeLimitConverter.class,
            description = "The new time limit of a Slurm job that has timed out (default: its former limit).")
    private Duration time = Duration.ZERO;

    @Option(names = "--force", description = "Resume even if files have changed that the job has open.")
    private boolean force;

    @Option(
            names = "--allow-cpu-mismatch",
            description = "Allow a node that lacks instructions the job may use. SIGILL may kill it there.")
    private boolean allowCpuMismatch;

    @Option(
            names = "--all",
            description = "Open the nodes that `hibernate --all` has closed, and wait until their jobs run again.")
    private boolean all;

    @Option(names = "--dry-run", description = "Only list the selected jobs.")
    private boolean dryRun;

    /** Creates the verb. With {@code catchesInterrupt}, Ctrl-C cancels the order. */
    public ResumeVerb(boolean catchesInterrupt) {
        super(catchesInterrupt);
    }

    @Override
    protected int run(LocalClient node) throws IOException {
        if (all && (!words.isEmpty() || filter.isSet() || force || allowCpuMismatch || dryRun || !time.isZero())) {
            throw CommandException.usage("--all takes no jobs, filters or other options");
        }
        if (all) {
            return new PowerOffCommand(this, node).resume();
        }
        NodeNames nodes = NodeNames.of(node);
        boolean hasNode =
                words.size() > (filter.isSet() ? 0 : 1) && ProgramWords.isDestination(node, nodes, words.getLast());
        List<String> jobs = hasNode ? words.subList(0, words.size() - 1) : words;
        // A stored job is on no node, so --node beside named jobs can only mean their target.
        List<String> wanted = hasNode ? List.of(words.getLast()) : jobs.isEmpty() ? List.of() : filter.takeNodes();
        Targets targets = filter.usesWords(jobs) ? ProgramWords.resolve(this, node, jobs) : storedJobs(node);
        String to = wanted.isEmpty() ? "best" : nodes.resolveDestination(String.join(",", wanted));
        if (dryRun) {
            return DryRun.list(this, node, targets, "resume");
        }
        return moveEach(targets, true, job -> {
            JsonObject request = request("job-resume");
            request.addProperty("job", job);
            request.addProperty("to", to);
            request.addProperty("minutes", time.toMinutes());
            request.addProperty("force", force);
            request.addProperty("allowCpuMismatch", allowCpuMismatch);
            return send(node, request, "resume ordered; `fulcrum jobs` shows its state");
        });
    }

    private Targets storedJobs(LocalClient node) throws IOException {
        return JobFilter.selected(
                filter.otherJobs(this, node).stream()
                        .filter(job -> Tables.text(job, "state").equals(JobRow.STORED))
                        .map(job -> Tables.text(job, "id"))
                        .toList(),
                "no stored job fits the filters; see `fulcrum jobs`");
    }
}
