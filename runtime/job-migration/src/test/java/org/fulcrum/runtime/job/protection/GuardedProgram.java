package org.fulcrum.runtime.job.protection;

import static org.awaitility.Awaitility.await;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNS;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWPID;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_REC;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_SLAVE;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGKILL;
import static org.fulcrum.runtime.abi.StatLayout.S_IFLNK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFMT;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ThrowingRunnable;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.platform.JobUser;
import org.fulcrum.testing.NativeCode;

/** A Python program below a keeper and a guard, without a node. It executes one statement after the other. */
final class GuardedProgram implements AutoCloseable {
    static final JobUser USER = new JobUser(61_002, 61_002, List.of());
    static final long COPY_LIMIT_BYTES = 16 << 20;

    final Path work;
    final Path store;
    final UserAgent agent;
    Guard guard;
    private final Agent.Programs programs;
    private final PythonLoop loop;
    private final List<ProcessId> neighbours = new ArrayList<>();
    private final Agent keeper;
    private final ProcessId keeperId;
    private final Guards guards;
    private final Guards.Owner owner;
    private final Guard.Settings settings;
    private long log;

    /** The program works in a new directory below {@code base}. Its checkpoint directory is below {@code storage}. */
    GuardedProgram(Path base, Path storage) throws IOException {
        for (Path parent : List.of(base, storage)) {
            Files.setPosixFilePermissions(parent, PosixFilePermissions.fromString("rwxrwxrwx"));
        }
        String build = NativeCode.isSanitized() ? "guarded-program-sanitized" : "guarded-program";
        programs = Agent.Programs.unpack(Path.of("target", build).toAbsolutePath());
        agent = new UserAgent(Agent.start(programs), USER, 0);
        work = createDirectory(base.resolve("work"));
        Path control = createDirectory(base.resolve("control"));
        store = createDirectory(storage.resolve("store"));
        createDirectory(store.resolve("undo"));
        Files.createFile(store.resolve("lease.withdrawn.m.n1"));
        try (Agent root = Agent.start(programs)) {
            hideProcessesOfOthers(root);
            keeper = root.fork(CLONE_NEWPID, 0, SIGCHLD);
            keeperId = ProcessId.of(keeper.localPid());
            guards = new Guards(base);
            Job job = new Job("j-test", "", "", USER.uid(), "", 0, 1, 0, 0, 0, "");
            owner = new Guards.Owner(job, USER, "m", "");
            settings = new Guard.Settings(
                    store.toString(),
                    "lease.withdrawn.m.n1",
                    600_000,
                    COPY_LIMIT_BYTES,
                    List.of("/proc", control.toString()));
            guards.start(root, keeper, owner, settings);
            guard = guards.connect(guards.ofMove("m").orElseThrow());
        }
        loop = new PythonLoop(keeper.fork(0, 0, SIGCHLD), control, work);
        guard.watch(loop.pid);
        guard.resumeTracing();
    }

    /** Many sites mount /proc in this way. */
    private static void hideProcessesOfOthers(Agent root) {
        root.require("unshare", Nr.UNSHARE, CLONE_NEWNS);
        root.require("mount", Nr.MOUNT, 0, "/", 0, MS_REC | MS_SLAVE);
        root.require("mount", Nr.MOUNT, "proc", "/proc", "proc", 0, "hidepid=2");
    }

    private Path createDirectory(Path path) {
        agent.require("mkdir", Nr.MKDIR, path.toString(), 0755);
        return path;
    }

    int pid() {
        return loop.pid;
    }

    void start(String statement) throws IOException {
        loop.start(statement);
    }

    void run(String statement) throws IOException {
        loop.run(statement);
    }

    /** Starts a program of the same user in the same directory, without a guard. */
    PythonLoop startNeighbour() throws IOException {
        Agent process = Agent.start(programs);
        neighbours.add(ProcessId.of(process.localPid()));
        return new PythonLoop(process, createDirectory(work.resolveSibling("neighbour")), work);
    }

    List<UndoRecord> records() throws IOException {
        List<UndoRecord> records = new ArrayList<>();
        try (UndoLog file = new UndoLog(agent, store + "/undo/" + log)) {
            file.forEach(records::add);
        }
        return records;
    }

    private static ConditionFactory awaitGuard() {
        return await().atMost(Duration.ofSeconds(60)).pollInSameThread().pollInterval(Duration.ofMillis(10));
    }

    /** Waits until the guard has seen the results of all calls, and the program can write no file. */
    void awaitClosedFiles() {
        awaitGuard().until(() -> {
            Map<Long, Boolean> isPending = new HashMap<>();
            for (UndoRecord record : records()) {
                switch (record.kind()) {
                    case CREATED, SETTLED -> isPending.put(record.serial(), record.isChange());
                    case OBSERVED ->
                        isPending.put(
                                record.serial(),
                                Stream.of(Observation.Fact.OPEN, Observation.Fact.REMOVING)
                                        .anyMatch(Observation.of(record)::has));
                    default -> {}
                }
            }
            return !isPending.containsValue(true);
        });
    }

    /** Repeats a step until the guard has observed a fact of any file. */
    void awaitFact(Observation.Fact fact, ThrowingRunnable step) {
        awaitGuard().untilAsserted(() -> {
            step.run();
            assertTrue(records().stream()
                    .anyMatch(record -> record.kind() == UndoRecord.Kind.OBSERVED
                            && Observation.of(record).has(fact)));
        });
    }

    /** Begins a log whose checkpoint is not committed. Returns whether the log is whole. */
    boolean beginLog() {
        return guard.beginLog(++log);
    }

    /** Begins a log while the program waits. Returns its number. */
    long checkpoint() {
        assertTrue(beginLog() && guard.protect(), () -> guard.state().cause());
        return log;
    }

    /** Kills the latest guard, and starts another one. */
    void replaceGuard() throws IOException {
        GuardRecord record = guards.ofMove("m").orElseThrow();
        record.guard().signal(SIGKILL);
        assertTrue(record.guard().awaitEnd(30_000));
        try (Agent root = Agent.start(programs)) {
            guards.replace(root, owner, record, settings);
        }
        guard = guards.connect(guards.ofMove("m").orElseThrow());
        guard.watch(loop.pid);
    }

    /** Ends the program like a power failure, so the guard does not see the end. */
    void crash() {
        guard.process().signal(SIGKILL);
        keeper.close();
        assertTrue(keeperId.awaitEnd(30_000) && guard.process().awaitEnd(30_000));
    }

    /** Undoes all logs from one on, as on a local file system. */
    void rollBack(long firstLog) throws IOException {
        rollBack(
                firstLog,
                new Rollback.Options(Long.MAX_VALUE, _ -> false, false, false, Duration.ofMinutes(2)),
                () -> {});
    }

    /** Undoes all logs from one on. */
    RollbackNotes rollBack(long firstLog, Rollback.Options options, Rollback.Observer observer) throws IOException {
        try (UserAgent own = new UserAgent(Agent.start(programs), USER, 0);
                Rollback rollback = new Rollback(own, store + "/undo", firstLog, options, observer)) {
            return rollback.undo(LongStream.rangeClosed(firstLog, log).boxed().toList());
        }
    }

    /** Returns the contents of the files that a rollback has removed. */
    List<String> removed(long firstLog) throws IOException {
        List<String> contents = new ArrayList<>();
        for (String path : agent.list(store + "/undo/" + firstLog + ".removed")) {
            if (!path.endsWith("/index")) {
                contents.add(Files.readString(Path.of(path)).replace("\0", ""));
            }
        }
        return contents;
    }

    /** Returns all that the guarantee covers, by path. */
    SortedMap<String, String> tree() throws IOException {
        SortedMap<String, String> tree = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(work)) {
            for (Path path : paths.toList()) {
                // The text of a path cannot name a file whose name is not UTF-8.
                Map<String, Object> file = Files.readAttributes(path, "unix:*", LinkOption.NOFOLLOW_LINKS);
                int mode = (Integer) Objects.requireNonNull(file.get("mode"));
                tree.put(
                        work.relativize(path).toString(),
                        Integer.toOctalString(mode) + " "
                                + switch (mode & S_IFMT) {
                                    case S_IFREG ->
                                        Arrays.asList(
                                                file.get("size"),
                                                file.get("nlink"),
                                                file.get("lastModifiedTime"),
                                                Arrays.hashCode(Files.readAllBytes(path)));
                                    case S_IFLNK -> Files.readSymbolicLink(path);
                                    default -> "";
                                });
            }
        }
        return tree;
    }

    @Override
    public void close() {
        neighbours.forEach(process -> process.signal(SIGKILL));
        crash();
        agent.close();
    }
}
