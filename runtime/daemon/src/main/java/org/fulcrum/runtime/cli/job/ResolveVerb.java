package org.fulcrum.runtime.cli.job;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.cli.select.ProgramWords;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "resolve",
        description = "Decides about a frozen job whose move is in doubt, because the other machine has not returned.",
        footer = {
            "", "Use --resume only if the other machine is off. Otherwise the job may run twice.",
                    "Requires the role admin.",
            "", "Examples:", "  fulcrum resolve j-k3v9x2mqa7fd --resume"
        })
public final class ResolveVerb extends Verb {
    @Parameters(paramLabel = "JOB", description = "Id, Slurm id or name of the job.")
    private String job = "";

    @Option(names = "--resume", description = "Let the frozen copy continue.")
    private boolean resume;

    @Option(names = "--discard", description = "End the frozen copy.")
    private boolean discard;

    @Override
    protected int run(LocalClient node) throws IOException {
        if (resume == discard) {
            return fail(ExitStatus.USAGE, "give either --resume or --discard");
        }
        Targets jobs = ProgramWords.resolve(this, node, List.of(job));
        if (jobs.isList()) {
            return fail(ExitStatus.USAGE, "give one job");
        }
        JsonObject request = request("job-resolve");
        request.addProperty("job", jobs.names().getFirst());
        request.addProperty("decision", resume ? "resume" : "discard");
        return show(
                node,
                request,
                "node",
                holder -> List.of(
                        holder.getAsString().equals(Job.STORAGE)
                                ? "job " + job + (resume ? " is stored again" : " has ended")
                                : "the copy of job " + job + " on " + holder.getAsString()
                                        + (resume ? " is resumed" : " is discarded")));
    }
}
