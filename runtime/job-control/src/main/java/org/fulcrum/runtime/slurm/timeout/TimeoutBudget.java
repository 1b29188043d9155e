package org.fulcrum.runtime.slurm.timeout;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.member.config.SlurmRules;

/** Limits the storage for the images of jobs that have timed out. */
public record TimeoutBudget(SlurmRules.Timeouts rules, List<StoreEntry> entries) {
    /** Returns why the images exceed a budget, together with further bytes of a user. */
    public Optional<String> excess(int uid, long furtherBytes) {
        List<StoredJob> labels = entries.stream()
                .filter(StoreEntry::isJob)
                .flatMap(entry -> entry.label().stream())
                .toList();
        Set<String> timedOut = labels.stream()
                .filter(label -> !label.timeout().isEmpty())
                .map(label -> label.job().id())
                .collect(Collectors.toSet());
        long total = furtherBytes;
        long ofUser = furtherBytes;
        for (StoredJob label : labels) {
            if (timedOut.contains(Job.wholeId(label.job().id()))) {
                total += label.wholeFileBytes();
                ofUser += label.job().uid() == uid ? label.wholeFileBytes() : 0;
            }
        }
        if (ofUser > rules.userBudgetBytes()) {
            return Optional.of("its user's images would exceed the " + ByteSize.of(rules.userBudgetBytes())
                    + " of slurm.timeout.budget.user; remove old ones with `fulcrum kill`");
        }
        return total > rules.budgetBytes()
                ? Optional.of(
                        "all images would exceed the " + ByteSize.of(rules.budgetBytes()) + " of slurm.timeout.budget")
                : Optional.empty();
    }
}
