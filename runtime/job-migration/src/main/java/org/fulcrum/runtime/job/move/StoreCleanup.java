package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.job.store.JobStore;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.security.SealKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings the checkpoint directory in line with the ended moves of this node. Thread-safe. */
public record StoreCleanup(JobContext context) {
    private static final Logger LOG = LoggerFactory.getLogger(StoreCleanup.class);

    /** Removes a draft or a used image, or gives a lease back. After a failure, {@link #tidyAll} tries again. */
    void tidy(MoveRecord ended) {
        if (ended.state() == JobHandover.RUNNING
                && ended.job().isProtected()
                && ended.job().position() == 0
                && ended.job().firstPid() != 0) {
            return; // the image is the job's checkpoint
        }
        try (UserAgent agent = context.agentOf(ended.user(), 0)) {
            context.store().open(agent, ended.image()).tidy(ended.state(), ended.moveId());
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    LogEvent.FILE_ERROR,
                    "cannot tidy the image {}, trying again later: {}",
                    ended.image(),
                    Failures.describe(e));
        }
    }

    /** Finishes the work that a failure or a restart has interrupted. */
    public void tidyAll(List<StoreEntry> entries, MoveRecords records) {
        for (StoreEntry entry : entries) {
            Stream.concat(
                            Stream.of(entry.name()).filter(_ -> entry.isUnconfirmed()),
                            entry.lease().map(ImageLease::move).stream())
                    .flatMap(moveId -> records.get(moveId).stream())
                    .filter(record -> record.state().isFinal() && record.image().equals(entry.name()))
                    .forEach(this::tidy);
        }
    }

    /** Seals the labels again whose key the next step of a rotation drops. Returns one line per failure. */
    public List<String> reseal(List<StoreEntry> entries) throws IOException {
        JobStore store = context.store();
        SealKeys keys = store.keys();
        List<String> failures = new ArrayList<>();
        for (StoreEntry entry : entries) {
            // The label of a running job belongs to its home, whose next checkpoint has the new key.
            if (keys.retiring().filter(key -> key.id().equals(entry.keyId())).isPresent()
                    && entry.lease().filter(ImageLease::isOfGuard).isEmpty()) {
                try (UserAgent agent = context.agentOf(entry.user(), 0)) {
                    store.open(agent, entry.name()).writeLabel(entry.label().orElseThrow(), keys.current());
                } catch (RuntimeException e) {
                    failures.add(entry.jobId() + ": " + Failures.describe(e));
                }
            }
        }
        return failures;
    }
}
