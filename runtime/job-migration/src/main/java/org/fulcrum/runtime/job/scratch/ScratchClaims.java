package org.fulcrum.runtime.job.scratch;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides which job of a user an entry of a scratch directory belongs to. The kernel does not record who has created a
 * file, but a job that uses a file knows its path.
 *
 * @param neighbours the other jobs of the user that run on the node, or have left it
 * @param isOfOtherJob knows the directories that a batch system has created for other jobs, which need not run
 */
public record ScratchClaims(Claimant job, List<Claimant> neighbours, Predicate<String> isOfOtherJob) {
    /** The clock of files lags by up to 10 ms, so a job's first file can seem older than the job. */
    private static final long FILE_CLOCK_LAG_MILLIS = 15;

    /** Files up to this size count as locks or counters. */
    private static final long MAX_LOCK_BYTES = 4_096;

    /** A larger file counts as an input if nobody has written it for this time. */
    private static final long QUIET_MILLIS = 60_000;

    /** Credentials of Kerberos, X.509 and tokens. All jobs of a user name them, and no job writes them for another. */
    private static final Pattern CREDENTIALS = Pattern.compile(".*/(krb5cc|x509up|bt_u[0-9])[^/]*");

    /** A job with the paths that it names. */
    public record Claimant(String id, long startedMillis, boolean runsHere, PathNames names) {}

    /** Creates the claims on a node without a batch system. */
    public ScratchClaims(Claimant job, List<Claimant> neighbours) {
        this(job, neighbours, _ -> false);
    }

    /** Returns these claims, with the directories of a batch system. */
    public ScratchClaims with(Predicate<String> ofOtherJobs) {
        return new ScratchClaims(job, neighbours, ofOtherJobs);
    }

    /** Returns the claims for directories that only one job sees. */
    public static ScratchClaims none() {
        return new ScratchClaims(new Claimant("", 0, true, new PathNames()), List.of());
    }

    /** Returns whether an entry stays behind, because it belongs to one other job. */
    public boolean isOfNeighbour(String path) {
        return !job.names.reaches(path)
                && (isOfOtherJob.test(path)
                        || neighbours.stream()
                                        .filter(other -> other.names.reaches(path))
                                        .limit(2)
                                        .count()
                                == 1);
    }

    /** Returns a running job that may exchange data with the job through a file. Copies would separate the two jobs. */
    public Optional<Claimant> sharerOfFile(String path, long size, long modifiedMillis, long nowMillis) {
        boolean mayBeInUse = size <= MAX_LOCK_BYTES || nowMillis - modifiedMillis < QUIET_MILLIS;
        return mayBeInUse && !CREDENTIALS.matcher(path).matches()
                ? sharers(path, modifiedMillis).findFirst()
                : Optional.empty();
    }

    /**
     * Returns a running job that may use a directory as a lock against the job. A directory is no lock if it has
     * several entries, or if one of the two jobs names an entry that the other does not.
     */
    public Optional<Claimant> sharerOfDirectory(String path, List<String> children, long modifiedMillis) {
        return children.size() > 1
                ? Optional.empty()
                : sharers(path, modifiedMillis)
                        .filter(other -> children.stream()
                                .allMatch(child -> job.names.reaches(child) == other.names.reaches(child)))
                        .findFirst();
    }

    /** Returns whether the job and a running neighbour both name a path that has changed in their time. */
    public boolean mayBeShared(String path, long modifiedMillis) {
        return sharers(path, modifiedMillis).findAny().isPresent();
    }

    private Stream<Claimant> sharers(String path, long modifiedMillis) {
        return neighbours.stream()
                .filter(other -> other.runsHere && job.names.names(path) && other.names.names(path))
                .filter(other ->
                        modifiedMillis > Math.min(job.startedMillis, other.startedMillis) - FILE_CLOCK_LAG_MILLIS);
    }
}
