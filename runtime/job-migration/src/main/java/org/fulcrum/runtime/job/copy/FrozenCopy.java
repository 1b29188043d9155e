package org.fulcrum.runtime.job.copy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.job.family.MemberWorkers;
import org.fulcrum.runtime.job.holding.FileLock;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.deputy.HomeProcess;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.trace.Ptrace;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.linux.trace.Tracer;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.wire.ImageCodec;
import org.fulcrum.runtime.wire.RecordCodec;

/**
 * The processes of a job that wait in their waiting loops, untraced. A directory has one file per process, with the
 * registers to resume with. The file of a deputy has no threads. A runtime can repeat each operation after an earlier
 * runtime has died in it.
 */
public record FrozenCopy(Path directory) {
    private static final String CAPTURE = "capture";

    /** The locks of one process. */
    public record Locks(ProcessId process, List<FileLock> held) {}

    /** The signals that were pending in a process at its capture, as siginfos. */
    public record CapturedSignals(ProcessId process, int pidInJob, List<byte[]> signals) {}

    /** The signals of all processes, and the time of the commit in milliseconds since 1970. */
    public record Capture(long millis, List<CapturedSignals> members) {}

    /** Returns the resets that the job must learn of if this copy resumes. */
    public ResetFile resets() {
        return new ResetFile(directory);
    }

    public void storeCapture(Capture capture) throws IOException {
        Files.write(directory.resolve(CAPTURE), RecordCodec.encode(Capture.class, capture));
    }

    /** Returns and removes the stored capture. */
    public Optional<Capture> takeCapture() throws IOException {
        Path file = directory.resolve(CAPTURE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        byte[] bytes = Files.readAllBytes(file);
        Files.delete(file);
        return Optional.of(RecordCodec.decode(Capture.class, new FrameReader(bytes)));
    }

    /** Returns the record of one process. */
    public HomeProcess.CrashRecord recordOf(ProcessId process) {
        return new HomeProcess.CrashRecord() {
            @Override
            public void saveUndo(ProcessImage undo) {
                try {
                    Path next = Files.write(directory.resolve("new." + process.pid()), ImageCodec.journalImage(undo));
                    Files.move(next, file(process), StandardCopyOption.ATOMIC_MOVE);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }

            @Override
            public void clearUndo() {
                try {
                    Files.deleteIfExists(file(process));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    private Path file(ProcessId process) {
        return directory.resolve(process.pid() + "-" + process.startTicks());
    }

    /** Returns whether the directory exists. It disappears with the machine, and when the move has ended. */
    public boolean exists() {
        return Files.exists(directory);
    }

    /** Returns the processes that have not resumed, including those that were killed. */
    public List<ProcessId> processes() throws IOException {
        return files().stream()
                .map(file -> String.valueOf(file.getFileName()).split("-", -1))
                .filter(words -> words.length == 2)
                .map(words -> new ProcessId(Integer.parseInt(words[0]), Long.parseLong(words[1])))
                .toList();
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        } catch (NoSuchFileException ended) {
            return List.of();
        }
    }

    /** Returns whether the copy exists, and none of its processes has ended. */
    public boolean isWhole() throws IOException {
        return exists() && processes().stream().allMatch(ProcessId::isAlive);
    }

    private ProcessImage threadsOf(ProcessId process) throws IOException {
        return ImageCodec.journalImage(new FrameReader(Files.readAllBytes(file(process))));
    }

    /** Lets deputies serve their bodies. */
    public interface Deputies {
        void resume(List<ProcessId> deputies) throws IOException;
    }

    /** Resumes all processes, the deputies first. The first ones may already kill later ones. */
    public void resume(Deputies service) throws IOException {
        List<ProcessId> deputies = new ArrayList<>();
        Map<ProcessId, ProcessImage> others = new LinkedHashMap<>();
        for (ProcessId process : processes()) {
            ProcessImage threads = threadsOf(process);
            if (threads.threads().isEmpty()) {
                deputies.add(process);
            } else {
                others.put(process, threads);
            }
        }
        service.resume(deputies);
        deputies.forEach(deputy -> recordOf(deputy).clearUndo());
        MemberWorkers.forEach(List.copyOf(others.entrySet()), other -> resume(other.getKey(), other.getValue()));
    }

    private void resume(ProcessId process, ProcessImage threads) {
        try {
            if (process.isAlive()) {
                HomeProcess.restore(process.pid(), threads, recordOf(process));
            }
        } catch (RuntimeException e) {
            if (!process.awaitEnd(1_000)) {
                throw e;
            }
        }
    }

    /** Takes or releases locks. Throws {@link KernelException} if another process has one of them. */
    public void setLocks(List<Locks> all, boolean takes) throws IOException {
        for (Locks locks : all) {
            attach(locks.process(), process -> {
                try {
                    locks.held().forEach(lock -> lock.set(process, takes));
                } finally {
                    process.leaveInWaitingLoop();
                }
            });
        }
    }

    /** Stops a waiting process for work that must detach again. Skips a process that has ended or begun to resume. */
    public void attach(ProcessId id, Consumer<TracedProcess> work) throws IOException {
        if (!id.isAlive() || !Files.exists(file(id))) {
            return;
        }
        ProcessImage threads = threadsOf(id);
        if (ProcFs.mappings(id.pid()).stream().noneMatch(v -> v.start() == threads.scratchBase())) {
            return;
        }
        try (Tracer tracer = Tracer.atHome(id.pid())) {
            TracedProcess process = new TracedProcess(tracer.ptrace(), id.pid(), threads.pid());
            tracer.run(() -> {
                process.seizeAll(Ptrace.OPTIONS_HOME);
                process.adoptScratch(threads.scratchBase(), threads.scratchSlots());
                work.accept(process);
            });
        }
    }

    /** Removes the directory. */
    public void delete() throws IOException {
        for (Path file : files()) {
            Files.delete(file);
        }
        Files.deleteIfExists(directory);
    }
}
