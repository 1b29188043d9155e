package org.fulcrum.runtime.cli.job;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.cli.select.JobFilter;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "checkpoint",
        description = "Writes a checkpoint of protected jobs now.",
        footer = {
            "",
            "A job from `fulcrum run --protect` restarts from its last checkpoint if its node dies.",
            "",
            "Exit status: 0 the checkpoint is usable; 1 refused or failed, and the job continues; 3 only some have one.",
            "",
            "Examples:",
            "  fulcrum checkpoint j-k3v9x2mqa7fd"
        })
public final class CheckpointVerb extends MovingVerb {
    @Parameters(
            arity = "0..*",
            paramLabel = "JOB",
            description =
                    "The jobs: ids, Slurm ids, names, PIDs of their processes, or all. Default: the job that runs this command.")
    private List<String> words = List.of();

    @Mixin
    private JobFilter filter = new JobFilter();

    /** Creates the verb. */
    public CheckpointVerb() {
        super(false);
    }

    @Override
    protected int run(LocalClient node) throws IOException {
        return moveEach(filter.jobTargetsOrOwn(this, node, words), true, job -> {
            JsonObject request = request("job-checkpoint");
            request.addProperty("job", job);
            return send(node, request, "checkpoint ordered; `fulcrum jobs` shows its time");
        });
    }
}
