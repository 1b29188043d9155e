package org.fulcrum.runtime.jobmanager;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.runtime.job.move.JobMoves;
import org.fulcrum.runtime.job.store.JobStore;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.security.SealKeys;

/**
 * How one node sees the checkpoint directory.
 *
 * @param directory empty if the node has none
 * @param keys the fingerprint of the keys of the seal
 * @param problems why the node cannot use the directory or some of its jobs, one line each
 * @param unsealed the number of jobs that need a key which the next step of a rotation drops
 * @param overdue the number of jobs that have been stored for 30 days
 * @param leaseWarnings one line if the lease is too short for the file system
 */
public record StoreReport(
        String node,
        String directory,
        String keys,
        List<String> problems,
        int jobs,
        int unsealed,
        int overdue,
        List<String> leaseWarnings) {
    private static final int MAX_PROBLEMS = 20;

    /** Checks the directory. With {@code reseals}, first seals all jobs with the newest key. */
    static StoreReport of(String self, Optional<JobStore> store, JobMoves moves, boolean reseals) {
        if (store.isEmpty()) {
            return new StoreReport(self, "", "", List.of(), 0, 0, 0, List.of());
        }
        List<String> problems =
                new ArrayList<>((reseals ? store.get().problem() : store.get().writeProblem())
                        .stream().toList());
        String directory = store.get().directory().toString();
        try {
            if (reseals) {
                problems.addAll(moves.storage().tidy(store.get().list("")));
            }
            SealKeys keys = store.get().keys();
            List<StoreEntry> entries = store.get().list("");
            List<StoreEntry> jobs = entries.stream().filter(StoreEntry::isJob).toList();
            entries.stream()
                    .filter(entry -> entry.isUnreadable()
                            || entry.isJob() && entry.label().isEmpty())
                    .limit(MAX_PROBLEMS)
                    .forEach(entry -> problems.add(entry.describeProblem()));
            long unsealed = entries.stream()
                    .filter(entry -> keys.retiring()
                            .filter(key -> key.id().equals(entry.keyId()))
                            .isPresent())
                    .count();
            return new StoreReport(
                    self,
                    directory,
                    keys.fingerprint(),
                    problems,
                    jobs.size(),
                    (int) unsealed,
                    (int) jobs.stream()
                            .filter(entry -> StoredJobs.isOverdue(entry, System.currentTimeMillis()))
                            .count(),
                    store.get().leaseWarning().stream().toList());
        } catch (IOException e) {
            return new StoreReport(
                    self,
                    directory,
                    "",
                    problems.isEmpty() ? List.of(Failures.describe(e)) : problems,
                    0,
                    0,
                    0,
                    List.of());
        }
    }
}
