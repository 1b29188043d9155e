package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.OpenFlags.O_CREAT;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import org.fulcrum.runtime.job.JobFaultPoint;
import org.fulcrum.runtime.job.JobParticipant;
import org.fulcrum.runtime.job.Relay;
import org.fulcrum.runtime.job.copy.JobBuilder;
import org.fulcrum.runtime.job.image.ImageReader;
import org.fulcrum.runtime.job.records.MoveRecord;
import org.fulcrum.runtime.job.records.MoveRecords;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;

/**
 * Builds this node's copy of a job, and records it as prepared.
 *
 * @param root an agent of root, from which the job descends
 * @param handover has the job with its new epoch, and without pids
 */
record NewCopy(JobContext context, MoveRecords records, Agent root, Handover handover, JobParticipants participants) {
    /** A step of the caller. */
    interface Step {
        void run() throws IOException;
    }

    /**
     * Reads the image. The copy stays frozen.
     *
     * @param afterFiles runs before the first pages are read
     * @param beforeRecord runs when the copy is complete
     */
    void build(ImageReader reader, JobBuilder.StagingSource staging, Step afterFiles, Step beforeRecord)
            throws IOException {
        MoveRecord record = handover.record();
        Optional<MoveRecord.Copy> original = records.originalOf(record);
        try (DescriptorPool pool = new DescriptorPool();
                JobBuilder builder = new JobBuilder(
                        new JobBuilder.Place(
                                root,
                                context.moves().hashes(),
                                context.home().scratchDirectories(),
                                record.moveId(),
                                handover.copy(),
                                original.map(_ -> context.keptFiles().take(record.image(), pool))),
                        record.job(),
                        record.user(),
                        participants.all())) {
            JobBuilder.Built built = builder.build(reader, staging, observer(afterFiles));
            for (JobParticipant owner : participants.all()) {
                OptionalInt helper = owner.helperPid();
                if (helper.isPresent()) {
                    participants.run(each -> each.afterBuild(helper.getAsInt()));
                }
            }
            if (!record.image().isEmpty()) { // no old copy has the locks, but another process may
                handover.copy().setLocks(built.locks(), true);
            }
            StayingRanks.claim(context, built.bodyOffers());
            participants.run(JobParticipant::beforePrepared);
            beforeRecord.run();
            String statusFile = records.statusFile(record.moveId()).toString();
            int status = pool.add((int) Kernel.check(
                    Descriptors.open(statusFile, O_WRONLY | O_CREAT, 0600), "creating the job's status file"));
            // The record comes first, so that no keeper outlives the runtime without one.
            handover.succeed(
                    record.job()
                            .withPids(
                                    built.first().pid(),
                                    built.first().startTicks(),
                                    built.keeper().pid()),
                    original.map(facts -> facts.rebuiltAs(built.keeper(), built.locks()))
                            .orElseGet(() -> MoveRecord.Copy.of(built.keeper(), built.locks())));
            OptionalInt deadline = participants.all().stream()
                    .flatMapToInt(each -> each.openDeadline().stream())
                    .findFirst();
            deadline.ifPresent(pool::add);
            builder.keep(status, deadline);
        }
        context.reached(JobFaultPoint.JOB_PREPARED);
    }

    private JobBuilder.Observer observer(Step afterFiles) {
        return new JobBuilder.Observer() {
            @Override
            public void keeperCreated(ProcessId keeper) {
                handover.claim(keeper);
            }

            @Override
            public void relayCreated(Relay relay, int pipe, int directory) throws IOException {
                context.pumps().start(root, handover.record().pumpOwner(), relay, pipe, OptionalInt.of(directory));
            }

            @Override
            public Path createMailbox(String path, ProcessId owner) throws IOException {
                return context.mailboxesOf(handover.record()).create(path, owner);
            }

            @Override
            public void filesCreated() throws IOException {
                context.reached(JobFaultPoint.JOB_FILES_CREATED);
                afterFiles.run();
            }
        };
    }
}
