package org.fulcrum.runtime.node.cli.job;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.fulcrum.runtime.node.cli.text.ExitStatus;
import org.fulcrum.runtime.node.cli.text.Tables;
import org.fulcrum.runtime.node.cli.text.Verb;
import org.fulcrum.runtime.node.socket.LocalClient;
import picocli.CommandLine.Command;

@Command(
        name = "jobs",
        description = "Shows the jobs of this site, and recently ended jobs with their exit status.",
        footer = {
            "",
            "A job is a program from `fulcrum run`, `mpirun` or `adopt`, with all its descendants.",
            "",
            "Examples:",
            "  fulcrum jobs",
            "  fulcrum jobs --json | jq -r '.[] | select(.state == \"running\") | .id'"
        })
public final class JobsVerb extends Verb {
    @Override
    protected int run(LocalClient node) throws IOException {
        return printJobs(this, node, (_, _) -> true, JobTables::jobs);
    }

    /** Prints the output of {@code ps --tree}: the living jobs that use the local node, or all living jobs. */
    public static int printTree(Verb verb, LocalClient node, boolean all) throws IOException {
        return printJobs(
                verb, node, (job, self) -> job.get("ended").isJsonNull() && (all || uses(job, self)), JobTables::tree);
    }

    private static boolean uses(JsonObject job, String node) {
        return Tables.text(job, "home").equals(node)
                || JobTables.objects(job, "processes").stream()
                        .anyMatch(process -> Tables.text(process, "node").equals(node));
    }

    private static int printJobs(
            Verb verb,
            LocalClient node,
            BiPredicate<JsonObject, String> isShownOn,
            Function<List<JsonObject>, List<String>> format)
            throws IOException {
        JsonObject answer = node.ask(request("jobs"), Verb::ignoreProgress);
        if (!isOk(answer)) {
            return verb.printRefusal(answer);
        }
        answer.getAsJsonArray("jobs")
                .asList()
                .removeIf(job -> !isShownOn.test(job.getAsJsonObject(), Tables.text(answer, "self")));
        if (verb.json()) {
            verb.print(answer.get("jobs"));
        } else {
            format.apply(JobTables.objects(answer, "jobs")).forEach(verb.out()::println);
            verb.out().flush();
            JobTables.texts(answer, "silent")
                    .forEach(name -> verb.err().println(name + " does not answer, so its jobs may be missing"));
            verb.err().flush();
        }
        return ExitStatus.DONE;
    }
}
