package org.fulcrum.runtime.job.protection;

import static org.awaitility.Awaitility.await;
import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWPID;
import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;
import static org.fulcrum.runtime.abi.StatLayout.S_IFLNK;
import static org.fulcrum.runtime.abi.StatLayout.S_IFREG;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.platform.JobUser;

/** A Python program below a keeper and a guard, without a node. It executes one statement after the other. */
final class GuardedProgram implements AutoCloseable {
    static final JobUser USER = new JobUser(61_002, 61_002, List.of());
    static final long COPY_LIMIT_BYTES = 16 << 20;

    private static final String LOOP = """
            import itertools, os, sys, time
            control = sys.argv[1]
            sys.path.insert(0, control)
            os.chdir(sys.argv[2])
            for number in itertools.count(1):
                while not os.path.exists(f"{control}/{number}"): time.sleep(0.002)
                try: exec(open(f"{control}/{number}").read()); answer = ""
                except BaseException as error: answer = repr(error)
                os.symlink("=" + answer, f"{control}/{number}.done")
            """;

    final Path work;
    final UserAgent agent;
    final Guard guard;
    private final Agent.Programs programs;
    private final Path control;
    private final Path store;
    private final Agent keeper;
    private final ProcessId keeperId;
    private int statements;
    private long log;

    /** The program works in a new directory below {@code base}. Its checkpoint directory is below {@code storage}. */
    GuardedProgram(Path base, Path storage) throws IOException {
        for (Path parent : List.of(base, storage)) {
            Files.setPosixFilePermissions(parent, PosixFilePermissions.fromString("rwxrwxrwx"));
        }
        programs = Agent.Programs.unpack(Path.of("target", "guarded-program").toAbsolutePath());
        agent = new UserAgent(Agent.start(programs), USER, 0);
        work = createDirectory(base.resolve("work"));
        control = createDirectory(base.resolve("control"));
        store = createDirectory(storage.resolve("store"));
        createDirectory(store.resolve("undo"));
        Files.createFile(store.resolve("lease.withdrawn.m.n1"));
        try (InputStream script = Objects.requireNonNull(GuardedProgram.class.getResourceAsStream("changes.py"));
                Agent root = Agent.start(programs)) {
            Files.copy(script, control.resolve("changes.py"));
            keeper = root.fork(CLONE_NEWPID, 0, SIGCHLD);
            keeperId = ProcessId.of(keeper.localPid());
            Guards guards = new Guards(base);
            Job job = new Job("j-test", "", "", USER.uid(), "", 0, 1, 0, 0, 0, "");
            guards.start(
                    root,
                    keeper,
                    new Guards.Owner(job, USER, "m", ""),
                    new Guard.Settings(
                            store.toString(),
                            "lease.withdrawn.m.n1",
                            600_000,
                            COPY_LIMIT_BYTES,
                            List.of("/proc", control.toString())));
            guard = guards.connect(guards.ofMove("m").orElseThrow());
        }
        Agent program = keeper.fork(0, 0, SIGCHLD);
        int pid = program.localPid();
        program.become(USER);
        program.execute(List.of("/usr/bin/python3", "-ISB", "-c", LOOP, control.toString(), work.toString()));
        run("import changes");
        guard.watch(pid);
        guard.resumeTracing();
    }

    private Path createDirectory(Path path) {
        agent.require("mkdir", Nr.MKDIR, path.toString(), 0755);
        return path;
    }

    void start(String statement) throws IOException {
        Files.move(
                Files.writeString(control.resolve("next"), statement), control.resolve(Integer.toString(++statements)));
    }

    void run(String statement) throws IOException {
        start(statement);
        Path answer = control.resolve(statements + ".done");
        await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(2))
                .until(() -> Files.isSymbolicLink(answer));
        assertEquals("=", Files.readSymbolicLink(answer).toString());
    }

    /** Begins a log while the program waits. Returns its number. */
    long checkpoint() {
        assertTrue(guard.beginLog(++log) && guard.protect(), () -> guard.state().cause());
        return log;
    }

    /** Ends the program as its keeper does at the end of the lease. */
    void crash() {
        keeper.close();
        assertTrue(keeperId.awaitEnd(30_000) && guard.process().awaitEnd(30_000));
    }

    /** Undoes all logs from one on. Returns the accepted conflicts. */
    List<String> rollBack(long firstLog, Rollback.Options options, Rollback.Observer observer) throws IOException {
        try (UserAgent own = new UserAgent(Agent.start(programs), USER, 0);
                Rollback rollback = new Rollback(own, store + "/undo", firstLog, options, observer)) {
            return rollback.undo(LongStream.rangeClosed(firstLog, log).boxed().toList());
        }
    }

    /** Returns the contents of the files that a rollback has removed. */
    List<String> removed(long firstLog) throws IOException {
        List<String> contents = new ArrayList<>();
        for (String path : agent.list(store + "/undo/" + firstLog + ".removed")) {
            contents.add(Files.readString(Path.of(path)).replace("\0", ""));
        }
        return contents;
    }

    /** Returns all that the guarantee covers, by path. */
    SortedMap<String, String> tree() throws IOException {
        SortedMap<String, String> tree = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(work)) {
            for (Path path : paths.toList()) {
                FileStatus file = FileStatus.of(RUNTIME, path.toString()).orElseThrow();
                tree.put(
                        work.relativize(path).toString(),
                        Integer.toOctalString(file.mode()) + " "
                                + switch (file.type()) {
                                    case S_IFREG ->
                                        List.of(
                                                file.size(),
                                                file.modifiedNanos(),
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
        crash();
        agent.close();
    }
}
