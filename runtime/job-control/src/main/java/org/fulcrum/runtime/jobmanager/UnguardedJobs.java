package org.fulcrum.runtime.jobmanager;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.Protection;
import org.fulcrum.runtime.job.move.JobTransport;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.wire.RecordFiles;
import org.fulcrum.runtime.wire.RecordStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The jobs of this node that have asked for protection, but run without a guard. Outlives the runtime. Thread-safe. */
public final class UnguardedJobs {
    private static final Logger LOG = LoggerFactory.getLogger(UnguardedJobs.class);
    private static final int VERSION = 1;

    private final RecordStore<Request> files;
    private final Map<String, Request> byJob = new ConcurrentHashMap<>();

    /**
     * The run directory has one file with these fields per job.
     *
     * @param cause why the latest attempt has failed
     * @param isRepeated whether the cause may pass, so that the node tries again
     */
    public record Request(String jobId, Protection wanted, String cause, boolean isRepeated) {}

    UnguardedJobs(Path runDirectory) {
        this(new RecordFiles<>(runDirectory.resolve("unguarded-jobs"), ".request", Request.class, VERSION));
    }

    UnguardedJobs(RecordStore<Request> files) {
        this.files = files;
        try {
            files.readAll().forEach(request -> byJob.put(request.jobId(), request));
        } catch (IOException e) {
            LOG.warn(LogEvent.FILE_ERROR, "cannot read the jobs that wait for their protection: {}", e.toString());
        }
    }

    Optional<Request> of(Job job) {
        return Optional.ofNullable(byJob.get(job.id())).filter(_ -> !job.isProtected());
    }

    /** Adds a warning to the moves of a job that may still get its protection on this node. */
    JobTransport transportOf(Job job, JobTransport usual) {
        return of(job).filter(Request::isRepeated).isPresent() ? new UnguardedTransport(usual) : usual;
    }

    synchronized void put(Request request) {
        byJob.put(request.jobId(), request);
        try {
            files.store(request.jobId(), request);
        } catch (IOException e) {
            LOG.warn(
                    LogEvent.FILE_ERROR, "cannot record that job {} is unprotected: {}", request.jobId(), e.toString());
        }
    }

    /** Forgets the jobs that have ended, have left, or have got their guards. */
    synchronized void retain(Supplier<List<Job>> running) {
        Set<String> gone = new HashSet<>(byJob.keySet());
        running.get().stream().filter(job -> !job.isProtected()).forEach(job -> gone.remove(job.id()));
        for (String id : gone) {
            byJob.remove(id);
            try {
                files.delete(id);
            } catch (IOException e) {
                LOG.debug("the next daemon removes the request of job {}", id, e);
            }
        }
    }
}
