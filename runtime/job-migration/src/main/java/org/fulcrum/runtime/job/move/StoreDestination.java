package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDONLY;
import static org.fulcrum.runtime.abi.StatLayout.S_IFDIR;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.core.residency.ImageLease;
import org.fulcrum.runtime.core.residency.JobHandover;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.runtime.job.Relay;
import org.fulcrum.runtime.job.copy.FrozenJob;
import org.fulcrum.runtime.job.copy.HeadStart;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.holding.UsedFile;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.store.SealedWriter;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.move.steps.MoveProgress;

/** The destination of a hibernation. {@link JobResume} takes the job out again. */
public final class StoreDestination extends ImageDestination {
    private final boolean resumesAutomatically;

    /** Checks the checkpoint directory. */
    public StoreDestination(JobContext context, Job job, boolean resumesAutomatically) throws IOException {
        super(context, job);
        this.resumesAutomatically = resumesAutomatically;
    }

    @Override
    public String name() {
        return Job.STORAGE;
    }

    @Override
    public void begin(Handover handover, JobPreflight preflight, MoveProgress progress) throws IOException {
        MoveRecord record = handover.record();
        beginDraft(open(record.image()), record, preflight, progress)
                .directory()
                .create();
    }

    @Override
    public HeadStart headStart(Examination frozen) {
        return HeadStart.NONE;
    }

    @Override
    public void receive(FrozenJob job, List<Relay> relays, LongConsumer progress) throws IOException {
        Draft draft = draft();
        syncFileSystems(job, draft.ofJob());
        StoredJob.Seal seal;
        try (SealedWriter writer =
                draft.directory().write(0, 0, _ -> draft.progress().requireWanted())) {
            beginImage(writer, job);
            job.writeTo(writer, relays, progress);
            seal = writer.finish();
        }
        draft.directory()
                .writeLabel(
                        labelOf(resumesAutomatically, System.currentTimeMillis(), seal, List.of(), List.of()),
                        store.keys().current());
    }

    /** The files that the job has written and closed must outlive this node too. */
    private static void syncFileSystems(FrozenJob job, UserAgent ofJob) {
        Set<Long> synced = new HashSet<>();
        for (UsedFile file : job.sharedFiles()) {
            if (!synced.contains(file.status().device())
                    && (file.status().type() == S_IFDIR || file.status().type() == S_IFREG)) {
                try (DescriptorPool pool = new DescriptorPool()) {
                    int fd = pool.add(ofJob.tryReopen(file.fd(), O_RDONLY));
                    if (fd >= 0) {
                        Kernel.call(Nr.SYNCFS, fd); // its errors may be those of other jobs
                        synced.add(file.status().device());
                    }
                }
            }
        }
    }

    @Override
    public JobHandover commit(MoveRecord record) throws IOException {
        Optional<ImageLease> lease = draft().directory().follow(record.state(), record.moveId());
        context.reached(JobFaultPoint.JOB_STORED);
        return ImageLease.report(lease, record.state(), record.moveId());
    }

    @Override
    public String causeOf(Throwable failure) {
        return "the job could not be stored: " + Failures.describe(failure);
    }

    /** The agent of this object may have died, or may still wait for the file server. */
    @Override
    public void finish(MoveRecord last) {
        new StoreCleanup(context).tidy(last);
    }
}
