package org.fulcrum.runtime.cli.job;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.cli.select.JobFilter;
import org.fulcrum.runtime.cli.select.ProcessFilter;
import org.fulcrum.runtime.cli.select.ProgramWords;
import org.fulcrum.runtime.cli.table.ListingVerb;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "jobs",
        description = "Shows the jobs of this site, and recently ended jobs with their exit status.",
        footer = {
            "",
            "A job is a program from `fulcrum run`, `mpirun` or `adopt`, with all its descendants.",
            "Your own jobs come first. -o also knows the columns pid, started and ended.",
            "",
            "Examples:",
            "  fulcrum jobs",
            "  fulcrum jobs --me --state running -o job,name --no-headers",
            "  fulcrum jobs --json | jq -r '.[] | select(.state == \"running\") | .id'"
        })
public final class JobsVerb extends ListingVerb {
    @Parameters(
            paramLabel = "JOB",
            arity = "0..*",
            description = "Show only these jobs: ids, Slurm ids, names, or PIDs of their processes.")
    private List<String> words = new ArrayList<>();

    @Mixin
    private JobFilter filter = new JobFilter();

    @Override
    protected int run(LocalClient node) throws IOException {
        words = ProgramWords.meanAll(words) ? List.of() : words;
        JsonObject answer = require(node, words.isEmpty() ? withSlurm(request("jobs")) : request("jobs"));
        Map<JsonElement, JsonObject> named = new HashMap<>();
        for (String word : ProgramWords.resolve(this, node, words).names()) {
            Tables.objects(require(node, withSlurm(ProgramWords.question(word))), "jobs")
                    .forEach(job -> named.put(job.get("id"), job));
        }
        List<JsonObject> jobs = filter.jobs(this, node, answer).stream()
                .filter(job -> words.isEmpty() || named.containsKey(job.get("id")))
                .toList();
        jobs.forEach(
                job -> job.add("slurm", named.getOrDefault(job.get("id"), job).get("slurm")));
        printRows(JobTables.COLUMNS, jobs, JobFilter.isOwn(answer), JobTables.notes(jobs));
        JobFilter.warnOfSilentNodes(this, answer);
        if (jobs.isEmpty() && filter.isSet() && !json()) {
            warn("no job fits the filters");
        }
        return jobs.isEmpty() && !words.isEmpty() ? fail(ExitStatus.REFUSED, "no such job") : ExitStatus.DONE;
    }

    /** Lets the node ask Slurm for the names and the totals of the jobs. */
    private static JsonObject withSlurm(JsonObject request) {
        request.addProperty("handles", true);
        request.addProperty("totals", true);
        return request;
    }

    /** Prints the output of {@code ps --tree}: the living jobs that use the local node, or all living jobs. */
    public static int printTree(Verb verb, LocalClient node, ProcessFilter filter) throws IOException {
        JsonObject answer = verb.require(node, request("jobs"));
        List<JsonObject> jobs = filter.jobs(verb, node, answer).stream()
                .filter(job -> job.get("ended").isJsonNull()
                        && (filter.searchesAllNodes() || JobFilter.usesNode(job, Tables.text(answer, "self")::equals)))
                .sorted(Comparator.comparing(JobFilter.isOwn(answer).negate()::test))
                .toList();
        if (verb.json()) {
            verb.print(Tables.array(jobs));
        } else {
            JobTables.tree(jobs).forEach(verb.out()::println);
            verb.out().flush();
        }
        JobFilter.warnOfSilentNodes(verb, answer);
        return ExitStatus.DONE;
    }
}
