package org.fulcrum.runtime.cli.job;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.fulcrum.runtime.cli.select.JobFilter;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.TimeLimitConverter;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "update",
        description = "Changes what happens to running Slurm jobs at their time limit.",
        footer = {
            "",
            "The options are those of a #FULCRUM line, which they override.",
            "",
            "Exit status: 0 done; 1 refused; 3 done for only some jobs.",
            "",
            "Examples:",
            "  fulcrum update slurm/4711 --total-time 3-00:00",
            "  fulcrum update --me --timeout store"
        })
public final class UpdateVerb extends Verb {
    @Parameters(
            arity = "0..*",
            paramLabel = "JOB",
            description = "The jobs: ids, Slurm ids or names. Default: the job that runs this command.")
    private List<String> words = List.of();

    @Mixin
    private JobFilter filter = new JobFilter();

    @Option(
            names = "--total-time",
            paramLabel = "TIME",
            converter = TimeLimitConverter.class,
            description = "Let the job run this long in all. It hibernates before each limit, and queues again.")
    private @Nullable Duration totalTime;

    @Option(
            names = "--timeout",
            paramLabel = "store|kill",
            description = "Whether the job leaves an image when it times out.")
    private String timeout = "";

    @Override
    protected int run(LocalClient node) throws IOException {
        if (!timeout.matches("|store|kill") || timeout.isEmpty() && totalTime == null) {
            throw CommandException.usage("give --total-time, --timeout store or --timeout kill");
        }
        return forEach(filter.jobTargetsOrOwn(this, node, words), job -> {
            JsonObject request = request("job-update");
            request.addProperty("job", job);
            request.addProperty("totalMinutes", totalTime == null ? 0 : totalTime.toMinutes());
            request.addProperty("timeout", timeout);
            return show(
                    node,
                    request,
                    "update",
                    update -> List.of(update.getAsJsonObject().get("text").getAsString()));
        });
    }
}
