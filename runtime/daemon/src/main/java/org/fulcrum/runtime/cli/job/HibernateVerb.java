package org.fulcrum.runtime.cli.job;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.cli.select.JobFilter;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "hibernate",
        description = "Stores jobs in the checkpoint directory, and frees their nodes.",
        footer = {
            "",
            "A stored job survives a reboot of all nodes. `fulcrum resume` lets it continue, and `fulcrum kill` ends it.",
            "Its image counts against the quota of its user. Ctrl-C or `fulcrum cancel` cancels the order.",
            "",
            "Exit status: 0 the job is stored; 1 refused or rolled back, and the job continues; 3 only some are stored.",
            "",
            "Examples:",
            "  fulcrum hibernate j-k3v9x2mqa7fd",
            "  fulcrum hibernate --me --nohup",
            "  fulcrum hibernate --all"
        })
public final class HibernateVerb extends MovingVerb {
    @Parameters(
            arity = "0..*",
            paramLabel = "JOB",
            description =
                    "The jobs: ids, Slurm ids, names, PIDs of their processes, or all. Default: the job that runs this command.")
    private List<String> words = List.of();

    @Mixin
    private JobFilter filter = new JobFilter();

    @Option(names = "--nohup", description = "Free the job from the terminals and pipes of its caller.")
    private boolean nohup;

    @Mixin
    private final ResetOption resets = new ResetOption();

    @Option(
            names = "--all",
            description = "Close all nodes and store all jobs, for a planned power-off. Requires the role operator.")
    private boolean all;

    @Option(names = "--dry-run", description = "Only check whether the jobs could hibernate.")
    private boolean dryRun;

    /** Creates the verb. With {@code catchesInterrupt}, Ctrl-C cancels the order. */
    public HibernateVerb(boolean catchesInterrupt) {
        super(catchesInterrupt);
    }

    @Override
    protected int run(LocalClient node) throws IOException {
        if (all && (!words.isEmpty() || filter.isSet() || dryRun)) {
            throw CommandException.usage(
                    "--all takes only --nohup and --reset-connections; `fulcrum hibernate all --dry-run` checks all jobs");
        }
        if (all) {
            return new PowerOffCommand(this, node).hibernate(nohup, resets.isSet());
        }
        Targets jobs = filter.jobTargetsOrOwn(this, node, words);
        if (dryRun) {
            return new DryRun(this, node, Job.STORAGE, nohup, resets.isSet()).check(jobs, _ -> true);
        }
        return moveEach(jobs, true, job -> {
            JsonObject request = request("job-hibernate");
            request.addProperty("job", job);
            request.addProperty("nohup", nohup);
            request.addProperty("resetConnections", resets.isSet());
            return send(node, request, "job " + job + " is stored already");
        });
    }
}
