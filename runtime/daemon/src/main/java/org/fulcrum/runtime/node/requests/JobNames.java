package org.fulcrum.runtime.node.requests;

import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.survey.JobRow;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;

/**
 * Finds a job by its name, or by its Slurm id without the prefix. Does no I/O.
 *
 * @param jobs the jobs that the caller may see
 */
record JobNames(List<JobRow> jobs, Caller caller) {
    private static final int MAX_SHOWN_CANDIDATES = 10;

    /**
     * Returns the id of the one job that a word names. The name of a part may follow both. If all such jobs have ended,
     * the last one counts. Without the role operator, the caller's own jobs have priority.
     */
    Optional<String> find(String word) throws OperatorException {
        List<JobRow> named = jobs.stream()
                .filter(job -> job.slurm() != null && job.slurm().isNamed(word)
                        || job.name().equals(word) && !word.matches("[0-9]*"))
                .toList();
        int slash = word.lastIndexOf('/');
        if (named.isEmpty() && slash > 0 && slash == word.indexOf('/')) {
            return find(word.substring(0, slash)).map(id -> id + word.substring(slash));
        }
        List<JobRow> own =
                named.stream().filter(job -> job.uid() == caller.uid()).toList();
        return onlyOne(word, own.isEmpty() || caller.role().includes(Role.OPERATOR) ? named : own);
    }

    private static Optional<String> onlyOne(String word, List<JobRow> named) throws OperatorException {
        Map<String, JobRow> living = new LinkedHashMap<>();
        named.stream().filter(job -> job.ended() == null).forEach(job -> living.putIfAbsent(idOf(job), job));
        if (living.size() > 1) {
            throw new OperatorException(
                    "bad-request",
                    "'%s' fits %d jobs: %s%s; give an id, or select all of them with --name"
                            .formatted(
                                    word,
                                    living.size(),
                                    living.values().stream()
                                            .limit(MAX_SHOWN_CANDIDATES)
                                            .map(job -> idOf(job) + " (" + job.user() + ", " + job.state() + ")")
                                            .collect(Collectors.joining(", ")),
                                    living.size() > MAX_SHOWN_CANDIDATES ? ", …" : ""));
        }
        return living.keySet().stream()
                .findFirst()
                .or(() -> named.stream()
                        .max(Comparator.comparing(job -> Instant.parse(Objects.requireNonNull(job.ended()))))
                        .map(JobNames::idOf));
    }

    /** The jobs of one Slurm job count as one, and so do the parts of a job. */
    private static String idOf(JobRow job) {
        return job.slurm() == null
                ? Job.wholeId(job.id())
                : Job.SLURM_PREFIX + job.slurm().id();
    }
}
