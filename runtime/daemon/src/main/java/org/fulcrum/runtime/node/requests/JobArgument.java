package org.fulcrum.runtime.node.requests;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.request.JobRequest;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.order.FoundJob;
import org.fulcrum.runtime.jobmanager.order.SiteJobAccess;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.slurm.requeue.SlurmJobs;

/**
 * The field {@code job} of a request. It names a job by its id, by its id in Slurm, or by a process. The name of a part
 * may follow an id.
 *
 * @param launchedProcess replaces a {@code fulcrum-run} by the process for which it stands in
 */
record JobArgument(SiteJobAccess site, RequestFields fields, int callerPid, UnaryOperator<ProcessKey> launchedProcess) {
    private static final Pattern PART = Pattern.compile("(j-[a-z0-9]+|slurm/[^/]+)/(.+)");

    /** Returns whether the field has an id, and names neither a part nor a process. */
    boolean isWholeJob() throws OperatorException {
        return fields.text("job").matches("j-[a-z0-9]{12}|slurm/[^/]+");
    }

    /** Returns all parts if the field names a whole job, and else only the named part. Asks nodes. */
    FoundJob find() throws OperatorException {
        JobRow job = site.knownJob(id());
        return isWholeJob() ? FoundJob.withParts(job, site) : FoundJob.only(job);
    }

    /**
     * Replaces a name or a bare Slurm id in the field by an id. Returns other words unchanged. The pid of a managed
     * process keeps its meaning for scripts. With the flag {@code interactive}, it is refused if it is a Slurm id too.
     */
    String resolveName() throws OperatorException {
        String word = fields.text("job");
        boolean isPid = isPidOfAJob(word);
        if (isPid && !fields.flag("interactive")) {
            return word;
        }
        Optional<String> id =
                new JobNames(site.visibleJobs(site.survey()), site.view().reader()).find(SlurmJobs.idOf(word));
        if (isPid && id.isPresent()) {
            throw new OperatorException(
                    "bad-request",
                    "'%s' fits a process and a Slurm job; write %s:%s or %s"
                            .formatted(word, site.self(), word, id.get()));
        }
        return id.orElse(word);
    }

    private boolean isPidOfAJob(String word) {
        try {
            return process().isPresent() && !id(word).isEmpty();
        } catch (OperatorException failed) {
            return !failed.code().equals("unknown-job"); // in doubt, a number must not reach another job
        }
    }

    /** Returns the process that the field names; empty if the field has an id. */
    Optional<ProcessKey> process() throws OperatorException {
        return ProcessKey.parse(withPidOfNode(fields.text("job")), site.self()).map(launchedProcess);
    }

    /** A job that has moved sees other pids than its node. Translates {@code $$} of the script that calls a command. */
    private String withPidOfNode(String word) {
        return !word.matches("[0-9]+")
                ? word
                : ProcFs.withAncestors(callerPid).stream()
                        .filter(pid -> ProcFs.status(pid, "NSpid").orElse("").endsWith("\t" + word))
                        .findFirst()
                        .map(String::valueOf)
                        .orElse(word);
    }

    /** Returns the id of the whole job, followed by the name of the part if the field has one. */
    String label(JobRow job) throws OperatorException {
        Matcher part = PART.matcher(fields.text("job"));
        return Job.wholeId(job.id()) + (part.matches() ? "/" + part.group(2) : "");
    }

    /** Returns the id of the named job or part. Asks nodes, unless the field has that id. */
    String id() throws OperatorException {
        Matcher part = PART.matcher(fields.text("job"));
        if (!part.matches()) {
            return id(fields.text("job"));
        }
        JobRow job = site.knownJob(id(part.group(1)));
        return job.parts().stream()
                .filter(known -> known.name().equalsIgnoreCase(part.group(2)))
                .map(JobRow.PartRow::id)
                .findFirst()
                .orElseThrow(() -> new OperatorException(
                        "unknown-job",
                        "job " + job.id() + " has no part " + part.group(2)
                                + (job.parts().isEmpty()
                                        ? ""
                                        : "; its parts are "
                                                + job.parts().stream()
                                                        .map(JobRow.PartRow::name)
                                                        .collect(Collectors.joining(", ")))));
    }

    private String id(String text) throws OperatorException {
        if (text.matches("j-[a-z0-9]+")) {
            return text;
        }
        if (text.startsWith(Job.SLURM_PREFIX)) {
            return idOfSlurmJob(SlurmJobs.idOf(text.substring(Job.SLURM_PREFIX.length())));
        }
        ProcessKey process = process()
                .orElseThrow(() -> new OperatorException(
                        "bad-request",
                        "'" + text + "' is neither the id of a job, nor slurm/ID, nor PID, nor NODE:PID"));
        return site.ask(process.home(), new JobRequest.Identify(process.pid()));
    }

    /**
     * A Slurm job can have several jobs: one per node, and one per start. The first living one counts, or else the
     * last.
     */
    private String idOfSlurmJob(String slurmId) throws OperatorException {
        List<JobRow> jobs = site.visibleJobs(site.survey()).stream()
                .filter(job -> job.slurm() != null
                        && job.slurm().isNamed(slurmId)
                        && job.id().equals(Job.wholeId(job.id())))
                .toList();
        return jobs.stream()
                .filter(job -> job.ended() == null)
                .findFirst()
                .or(() -> jobs.reversed().stream().findFirst())
                .map(JobRow::id)
                .orElseThrow(() -> new OperatorException(
                        "unknown-job", "no node that answers manages Slurm job " + slurmId + "; see `fulcrum jobs`"));
    }
}
