package org.fulcrum.runtime.job.move;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.core.residency.LockRelease;
import org.fulcrum.runtime.core.residency.PauseState;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.copy.FrozenCopy;
import org.fulcrum.runtime.job.store.StoreEntry;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.wire.RecordCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the {@link PauseState} of a frozen copy, and finds out when the locks of the other parts are back.
 * Thread-safe.
 */
public final class CopyPause {
    private static final Logger LOG = LoggerFactory.getLogger(CopyPause.class);
    private static final int VERSION = 1;

    private final JobContext context;
    private final Job part;
    private final Path file;
    private volatile PauseState state;

    /** The content of the file. */
    public record Stored(int version, PauseState state) {}

    /** Reads the promises of an earlier runtime. */
    CopyPause(JobContext context, Job part, FrozenCopy copy) throws IOException {
        this.context = context;
        this.part = part;
        file = copy.directory().resolve("pause");
        state = Files.exists(file) ? read(file) : PauseState.RUNNING;
    }

    private static PauseState read(Path file) throws IOException {
        Stored stored = RecordCodec.decode(Stored.class, new FrameReader(Files.readAllBytes(file)));
        if (stored.version() != VERSION) {
            throw new IOException("this release cannot read version " + stored.version() + " of " + file);
        }
        return stored.state();
    }

    /** Notes that all processes of the copy are frozen. */
    synchronized void noteFrozen(boolean hibernates) {
        state = state.frozen(hibernates);
    }

    /** Returns whether the copy will stay frozen until the end of a release. */
    synchronized boolean promise(LockRelease release) throws IOException {
        Optional<PauseState> next = state.promising(release, part.position());
        if (next.isPresent()) {
            store(next.get());
        }
        return next.isPresent();
    }

    /** Lets a new copy wait if other parts are stored with locks. The resume must have its lease. */
    synchronized void awaitStoredParts() throws IOException {
        if (hasStoredLocks()) {
            store(state.frozen(false).with(LockRelease.OF_STORED_PARTS));
        }
    }

    private void store(PauseState next) throws IOException {
        Path draft = Files.write(
                file.resolveSibling("new.pause"), RecordCodec.encode(Stored.class, new Stored(VERSION, next)));
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        state = next;
    }

    /** Enters a stage, unless the promises forbid that. Does not ask other nodes. */
    synchronized boolean enter(PauseState.Stage next) {
        Optional<PauseState> entered = state.entering(next);
        entered.ifPresent(allowed -> state = allowed);
        return entered.isPresent();
    }

    /** Like {@link #enter}, but checks first which releases have ended. */
    boolean checkAndEnter(PauseState.Stage next) {
        for (LockRelease release : state.releases()) {
            if ((next == PauseState.Stage.RUNNING || !release.isHibernation()) && hasEnded(release)) {
                remove(release);
            }
        }
        return enter(next);
    }

    private synchronized void remove(LockRelease ended) {
        state = state.without(ended);
    }

    private boolean hasEnded(LockRelease release) {
        if (!release.isHibernation()) {
            Optional<JobHandover> newHome = stateOn(release.newHome(), release.moveId());
            return LockRelease.hasEnded(Optional.empty(), newHome)
                    || LockRelease.hasEnded(stateOn(release.oldHome(), release.moveId()), newHome);
        }
        try {
            return !hasStoredLocks();
        } catch (IOException e) {
            LOG.debug("job {} cannot check its stored parts", part.label(), e);
            return false;
        }
    }

    private Optional<JobHandover> stateOn(String node, String moveId) {
        try (JobLink link = context.connect(node)) {
            return Optional.of(link.ask(new JobMessage.FindMove(moveId), JobMessage.Report.class)
                    .state());
        } catch (IOException | RuntimeException e) {
            LOG.debug("job {} cannot ask {} about the move {}: {}", part.label(), node, moveId, e.getMessage());
            return Optional.empty();
        }
    }

    private boolean hasStoredLocks() throws IOException {
        return context.store().listParts(part).stream()
                .filter(entry -> !entry.jobId().equals(part.id()) && entry.mayBelongTo(part.uid()))
                .anyMatch(entry -> entry.isUnreadable() || hasReleasedLocks(entry));
    }

    /** A resume takes the locks before its commit. */
    private static boolean hasReleasedLocks(StoreEntry entry) {
        return entry.label().filter(StoredJob::hasLocks).isPresent()
                && entry.lease()
                        .filter(lease -> lease.stage() != ImageLease.Stage.RESUMED && !lease.isOfGuard())
                        .isPresent();
    }
}
