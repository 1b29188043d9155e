package org.fulcrum.runtime.job.copy;

import static org.awaitility.Awaitility.await;
import static org.fulcrum.runtime.abi.OpenFlags.O_WRONLY;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Verdict;
import org.fulcrum.runtime.input.network.PeerList;
import org.fulcrum.runtime.job.BatchSystem;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.job.ResetRules;
import org.fulcrum.runtime.job.WaitingCommands;
import org.fulcrum.runtime.job.examination.Examination;
import org.fulcrum.runtime.job.examination.FileTarget;
import org.fulcrum.runtime.job.examination.JobExaminer;
import org.fulcrum.runtime.job.holding.JobRelays;
import org.fulcrum.runtime.job.image.Content;
import org.fulcrum.runtime.job.image.Entries;
import org.fulcrum.runtime.job.image.ImageReader;
import org.fulcrum.runtime.job.image.JobImage;
import org.fulcrum.runtime.job.image.NumberedCodec;
import org.fulcrum.runtime.job.store.ImageDirectory;
import org.fulcrum.runtime.job.store.JobStore;
import org.fulcrum.runtime.job.store.SealedReader;
import org.fulcrum.runtime.job.store.SealedWriter;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.files.FileHashes;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.platform.CheckpointRules;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.runtime.security.ClusterKey;

/** A Python program that goes into a directory as a job, and comes out again. There is no node and no commit. */
final class HibernatedProgram implements AutoCloseable {
    private static final int UID = 61_001;
    private static final String NAME = "j-test-00000000";
    private static final int TIMEOUT_MILLIS = 30_000;

    private final Path directory;
    private final Agent.Programs programs;
    private final FileHashes hashes;
    private final UserAgent agent;
    private final ImageDirectory stored;
    private final Job job;
    private final StoredJob label;

    /** Runs some statements, stores the program, and kills it. After {@link #resume}, it prints an expression. */
    HibernatedProgram(Path directory, String statements, String expression) throws IOException {
        this.directory = directory;
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        Path bin = Path.of("target", "stored-program").toAbsolutePath();
        programs = Agent.Programs.unpack(bin);
        hashes = new FileHashes(directory);
        agent = new UserAgent(Agent.start(programs), new JobUser(UID, UID, List.of()), 0);
        stored = new JobStore(directory, () -> ClusterKey.create().sealKeys(), CheckpointRules.DEFAULT, directory)
                .open(agent, NAME);
        long startedMillis = System.currentTimeMillis();
        Process process = new ProcessBuilder(
                        "setpriv",
                        "--reuid=" + UID,
                        "--regid=" + UID,
                        "--clear-groups",
                        "setsid",
                        "--fork",
                        "--wait",
                        "sh",
                        "-c",
                        "exec /usr/bin/python3 -IS -c \"$0\" </dev/null >out 2>&1",
                        script(statements, expression))
                .directory(directory.toFile())
                .start();
        try {
            await().atMost(Duration.ofMillis(TIMEOUT_MILLIS))
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> directory.resolve("out").toFile().length() > 0);
            assertEquals("\n", Files.readString(directory.resolve("out")));
            // The JDK waits for its own children, and would take their stops from the tracer.
            ProcessHandle child = process.children().findFirst().orElseThrow();
            ProcessId first = ProcessId.of((int) child.pid());
            job = new Job(
                    "j-test", "", "python3", UID, "test", startedMillis, 1, first.pid(), first.startTicks(), 0, "");
            label = store(child);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private static String script(String statements, String expression) {
        return """
            import ctypes, fcntl, os, select, signal, socket, struct, time
            libc = ctypes.CDLL(None)
            def pause():
                while not os.path.exists('go'): time.sleep(0.01)
            %s
            print(flush=True); pause()
            print(%s)
            """.formatted(statements, expression);
    }

    private StoredJob store(ProcessHandle process) throws IOException {
        FrozenCopy copy = new FrozenCopy(Files.createDirectory(directory.resolve("old")));
        Set<Integer> pids = Stream.concat(Stream.of(process), process.descendants())
                .map(member -> (int) member.pid())
                .collect(Collectors.toSet());
        List<FrozenMember> members = ProcFs.parentsFirst(pids).stream()
                .map(pid -> new FrozenMember(pid, copy.recordOf(ProcessId.of(pid)), () -> {}))
                .toList();
        JobExaminer.Node node = new JobExaminer.Node(
                programs,
                hashes,
                List.of(),
                PeerList.NONE,
                new WaitingCommands(),
                List::of,
                () -> JobRelays.NONE,
                Optional.empty(),
                Optional.empty(),
                true);
        BatchSystem anyLimits = new BatchSystem() {
            @Override
            public boolean keepsLimits() {
                return true;
            }
        };
        stored.create();
        try (JobExaminer examiner = new JobExaminer(
                        node, job, anyLimits, false, ResetRules.Occasion.MOVE, FileTarget.unknown(List.of()));
                Examination found = examiner.examine(pids, false, true);
                SealedWriter writer = stored.write(0, 0, _ -> {})) {
            assertTrue(
                    Verdict.of(found.reasons(), 0, 0).possible(),
                    () -> found.reasons().toString());
            FrozenJob.capture(examiner.agent(), found, members, HeadStart.NONE).writeTo(writer, List.of(), _ -> {});
            found.systemV().removeOwn();
            return new StoredJob(
                    job,
                    agent.user(),
                    List.of(),
                    new StoredJob.Terms(ProcessTerms.Kind.NORMAL, true, true),
                    List.of(),
                    List.of(),
                    0,
                    false,
                    0,
                    "",
                    "",
                    writer.finish(),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    false,
                    List.of());
        } finally {
            members.forEach(FrozenMember::leaveWaiting);
            members.forEach(member -> member.id().signal(SIGKILL));
            members.forEach(member -> member.id().awaitEnd(TIMEOUT_MILLIS));
        }
    }

    Path imageFile() {
        return directory.resolve(NAME).resolve("image");
    }

    JobImage description() throws IOException {
        try (SealedReader reader = stored.read(label, _ -> {})) {
            return NumberedCodec.decode(JobImage.class, reader.readRecord(Entries.DESCRIPTION));
        }
    }

    /** Builds the program, and returns its output. {@code format} changes the bytes of the description first. */
    String resume(UnaryOperator<byte[]> format) throws IOException {
        FrozenCopy copy = new FrozenCopy(Files.createTempDirectory(directory, "new"));
        JobBuilder.Built built;
        try (Agent root = Agent.start(programs);
                SealedReader reader = stored.read(label, _ -> {});
                JobBuilder builder = new JobBuilder(
                        new JobBuilder.Place(root, hashes, List.of(), NAME, copy, Optional.empty()),
                        job,
                        agent.user(),
                        List.of());
                DescriptorPool pool = new DescriptorPool()) {
            built = builder.build(new Converted(reader, format), Staging.NONE, new JobBuilder.Observer() {});
            builder.keep(pool.add(agent.open("/dev/null", O_WRONLY)), OptionalInt.empty());
        }
        try {
            copy.setLocks(built.locks(), true);
            Files.createFile(directory.resolve("go"));
            copy.resume(_ -> {});
            assertTrue(built.first().awaitEnd(TIMEOUT_MILLIS), "the program must end");
            return Files.readString(directory.resolve("out")).strip();
        } finally {
            built.keeper().signal(SIGKILL);
        }
    }

    private record Converted(ImageReader source, UnaryOperator<byte[]> format) implements ImageReader {
        @Override
        public byte[] readRecord(String name) throws IOException {
            byte[] bytes = source.readRecord(name);
            return name.equals(Entries.DESCRIPTION) ? format.apply(bytes) : bytes;
        }

        @Override
        public long readContent(String name, Content.Sink sink) throws IOException {
            return source.readContent(name, sink);
        }
    }

    @Override
    public void close() {
        agent.close();
        hashes.close();
    }
}
