package org.fulcrum.runtime.job.move;

import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.OpenFlags.O_TMPFILE;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.fulcrum.runtime.guest.GuestBodies;
import org.fulcrum.runtime.guest.MemoryPromises;
import org.fulcrum.runtime.job.copy.NewFamily;
import org.fulcrum.runtime.job.copy.NewFiles;
import org.fulcrum.runtime.job.copy.Staging;
import org.fulcrum.runtime.job.family.EarlyProcesses;
import org.fulcrum.runtime.job.scratch.ArrivedFile;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.measure.NodeMemory;
import org.fulcrum.runtime.linux.memory.StagedMemory;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.precopy.PrecopyReceiver;
import org.fulcrum.runtime.wire.StreamServer;

/** Receives the memory and the large files of a job while the job still runs at its old home. */
final class ArrivedParts implements AutoCloseable {
    private final JobContext context;
    private final JobLink link;
    private final Map<Integer, Integer> filesByNumber = new HashMap<>();
    private final List<ScratchCopy> scratch = new ArrayList<>();
    private Optional<EarlyProcesses> early = Optional.empty();
    private Optional<PrecopyReceiver> precopy = Optional.empty();

    private record ScratchCopy(UserAgent creator, int fd) {}

    ArrivedParts(JobContext context, JobLink link) {
        this.context = context;
        this.link = link;
    }

    /** Creates the processes that receive memory. The rounds may take any time. */
    void stage(
            JobMessage.Stage stage,
            Agent root,
            Handover handover,
            JobParticipants participants,
            MemoryPromises.Promise promise)
            throws IOException {
        if (early.isPresent()) {
            throw new IOException("received a message that does not belong to this step of a move");
        }
        EarlyProcesses processes = new EarlyProcesses(
                root, stage.family(), stage.clocks(), keeper -> participants.run(each -> each.confine(root, keeper)));
        early = Optional.of(processes);
        handover.claim(ProcessId.of(processes.keeperPid()));
        StreamServer server = context.moves().server();
        PrecopyReceiver receiver =
                new PrecopyReceiver(server, server.holderAt(link.stream()), new PrecopyReceiver.Target() {
                    @Override
                    public StagedMemory stage(int pid) throws IOException {
                        return processes.stage(pid);
                    }

                    @Override
                    public void admit(long bytes) throws IOException {
                        if (!promise.raise(bytes, () -> NodeMemory.availableBytes() - GuestBodies.SPARE_BYTES)) {
                            throw new IOException(
                                    "the job has grown, and " + context.self() + " has too little free memory");
                        }
                    }
                });
        precopy = Optional.of(receiver);
        promise.takenBy(processes.localPids());
        link.stream().socket().timeout(0);
        link.send(new JobMessage.Begun(receiver.token()));
    }

    /** Receives the changes of a file in memory. */
    void stage(JobMessage.StageMemory memory, UserAgent agent) throws IOException {
        if (!filesByNumber.containsKey(memory.number()) && filesByNumber.size() >= SharedCopies.MAX_FILES) {
            throw new IOException("received more than " + SharedCopies.MAX_FILES + " files in memory");
        }
        link.readFile(
                "", filesByNumber.computeIfAbsent(memory.number(), _ -> NewFiles.createMemory(agent, memory.name())));
        link.send(new JobMessage.Done());
    }

    /** Creates a scratch file without a name, if the file system allows that. */
    void open(JobMessage.OpenScratch wanted, UserAgent agent) throws IOException {
        int fd = scratch.size() < SharedCopies.MAX_FILES
                        && context.home().scratchDirectories().contains(wanted.directory())
                ? agent.tryOpen(wanted.directory(), O_TMPFILE | O_RDWR)
                : -1;
        if (fd >= 0) {
            scratch.add(new ScratchCopy(agent, fd));
        }
        link.send(new JobMessage.Found(fd >= 0));
    }

    /** Receives the changes of a scratch file. */
    void stage(JobMessage.StageScratch changes) throws IOException {
        link.readFile("", scratch.get(changes.number()).fd);
        link.send(new JobMessage.Done());
    }

    /** Ends the rounds, and returns the parts that the frozen job still fits. */
    Staging takeFor(JobMessage.Build build, String moveId) {
        Map<String, ArrivedFile> byPath = new HashMap<>();
        for (int number = 0; number < build.stagedScratch().size(); number++) {
            String path = build.stagedScratch().get(number);
            ScratchCopy copy = scratch.get(number);
            FileCalls.innermostOf(context.home().scratchDirectories(), path)
                    .map(directory ->
                            NewFamily.privateDirectory(directory, moveId) + path.substring(directory.length()))
                    .ifPresent(hidden -> byPath.put(path, new ArrivedFile(copy.creator, copy.fd, hidden)));
        }

        Map<Integer, Integer> byIndex = new HashMap<>();
        for (int number = 0; number < build.stagedFiles().size(); number++) {
            if (build.stagedFiles().get(number) >= 0) {
                byIndex.put(
                        build.stagedFiles().get(number),
                        Objects.requireNonNull(filesByNumber.get(number), "a copied file has not arrived"));
            }
        }
        if (!build.isStaged()) {
            closeProcesses();
        }
        return new Staging(early, precopy.map(PrecopyReceiver::memories).orElse(Map.of()), byIndex, byPath);
    }

    private void closeProcesses() {
        precopy.ifPresent(PrecopyReceiver::close);
        early.ifPresent(EarlyProcesses::close);
        precopy = Optional.empty();
        early = Optional.empty();
    }

    /** A file that is open for writing cannot be sealed against writes. */
    void closeFiles() {
        filesByNumber.values().forEach(Descriptors::close);
        filesByNumber.clear();
        scratch.forEach(copy -> Descriptors.close(copy.fd));
        scratch.clear();
    }

    @Override
    public void close() {
        closeProcesses();
        closeFiles();
    }
}
