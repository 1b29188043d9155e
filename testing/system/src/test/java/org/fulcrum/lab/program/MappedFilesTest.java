package org.fulcrum.lab.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests mappings of files, such as libraries, that a program makes or keeps while it is away. */
@SecondTier
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.guest")
@Tag("runtime.home")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MappedFilesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String OLD = "old text".repeat(2000);
    private static final String NEW = "new text".repeat(2000);

    /** Answers each line: {@code map FILE}, {@code read FILE}, or a Python expression. */
    private static final String PROGRAM = """
            import mmap, os, sys
            maps = {}
            def map(path, kind=mmap.MAP_PRIVATE, mode="r"):
                with open(path, mode) as f:
                    maps[path] = mmap.mmap(f.fileno(), 0, kind, mmap.PROT_READ)
                return "mapped"
            def read(path):
                return maps[path][8192:8200].decode()
            print(os.getpid(), flush=True)
            for line in sys.stdin:
                print(eval(line), flush=True)
            """;

    private final Lab lab;
    private final LabNode home;

    MappedFilesTest(Lab lab) {
        this.lab = lab;
        home = LabNode.of(lab, "n1");
    }

    /** A running program and its standard input and output. */
    private final class Program implements AutoCloseable {
        private final Process run = lab.startCommand("n1", "fulcrum", "run", "--", "/usr/bin/python3", "-c", PROGRAM);
        private final BufferedReader output = run.inputReader();
        private final BufferedWriter input = run.outputWriter();
        private final int pid = Integer.parseInt(output.readLine());

        Program() throws IOException {}

        String evaluate(String expression) throws IOException {
            input.write(expression + "\n");
            input.flush();
            return String.valueOf(output.readLine());
        }

        void moveTo(String node) {
            JsonObject answer = home.migrate(pid, node);
            assertTrue(answer.get("ok").getAsBoolean(), answer::toString);
        }

        int homecomings() {
            return home.process("n1", pid).orElseThrow().get("homecomings").getAsInt();
        }

        String node() {
            return home.process("n1", pid).orElseThrow().get("node").getAsString();
        }

        /** Ends the program by closing its input, and checks that it ends normally. */
        @Override
        public void close() throws IOException {
            input.close();
            try {
                assertEquals(0, run.waitFor());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void write(String node, String file, String text) throws IOException {
        Path path = LabNode.of(lab, node).file(file);
        Path next = path.resolveSibling("next");
        Files.writeString(next, text);
        Files.move(next, path, StandardCopyOption.REPLACE_EXISTING);
    }

    @Test
    void libraryLoadedAwayWorksOnEveryNode() throws IOException {
        try (Program program = new Program()) {
            program.moveTo("n2");
            String root = program.evaluate("__import__('_decimal').Decimal(2).sqrt()");
            assertEquals("1.414213562373095048801688724", root);
            assertEquals("n2", program.node());
            for (String node : new String[] {"n3", "n1", "n2"}) {
                program.moveTo(node);
                assertEquals(root, program.evaluate("__import__('_decimal').Decimal(2).sqrt()"));
                assertEquals(node, program.node());
            }
        }
    }

    /** An upgrade replaces files at home while programs that use them are away. */
    @Test
    void replacedFileKeepsItsContentsForTheProgram() throws IOException {
        for (String node : SharedLab.NODES) {
            write(node, "/tmp/early", OLD);
            write(node, "/tmp/late", OLD);
        }
        try (Program program = new Program()) {
            assertEquals("mapped", program.evaluate("map('/tmp/early')"));
            program.moveTo("n2");
            assertEquals("mapped", program.evaluate("map('/tmp/late')"));
            assertEquals("n2", program.node());
            write("n1", "/tmp/early", NEW);
            write("n1", "/tmp/late", NEW);
            for (String node : new String[] {"n3", "n1", "n2"}) {
                program.moveTo(node);
                assertEquals("old text", program.evaluate("read('/tmp/early')"));
                assertEquals("old text", program.evaluate("read('/tmp/late')"));
            }
        }
    }

    @Test
    void fileThatTheHostLacksIsCopiedFromHome() throws IOException {
        write("n1", "/tmp/only-at-home", OLD.repeat(50) + "end");
        write("n1", "/tmp/whole-parts", "old text".repeat(65_536));
        write("n2", "/tmp/other", NEW);
        write("n1", "/tmp/other", OLD);
        try (Program program = new Program()) {
            program.moveTo("n2");
            for (String file : List.of("/tmp/only-at-home", "/tmp/whole-parts", "/tmp/other")) {
                assertEquals("mapped", program.evaluate("map('" + file + "')"));
                assertEquals("None", program.evaluate("maps['" + file + "'].madvise(mmap.MADV_DONTNEED)"));
                assertEquals("old text", program.evaluate("read('" + file + "')"));
            }
            assertEquals(0, program.homecomings());
            for (String node : List.of("n3", "n1")) {
                program.moveTo(node);
                assertEquals("True", program.evaluate("all(maps[p][:] == open(p, 'rb').read() for p in maps)"));
            }
        }
    }

    @Test
    void libraryThatTheHostLacksRunsThere() throws IOException {
        lab.exec("n1", "sh", "-c", "mkdir /tmp/lib && cp /usr/lib/python3*/lib-dynload/_decimal.* /tmp/lib")
                .requireSuccess();
        try (Program program = new Program()) {
            program.moveTo("n2");
            assertTrue(program.evaluate("sys.path.insert(0, '/tmp/lib') or __import__('_decimal').__file__")
                    .startsWith("/tmp/lib/"));
            assertEquals("1.414213562373095048801688724", program.evaluate("__import__('_decimal').Decimal(2).sqrt()"));
            assertEquals(0, program.homecomings());
            program.moveTo("n1");
            assertEquals("True", program.evaluate("' /tmp/lib/_decimal' in open('/proc/self/maps').read()"));
            assertEquals("3", program.evaluate("__import__('_decimal').Decimal(9).sqrt()"));
        }
    }

    @Test
    void programComesHomeForALargeCopyAndForAFileThatItMayWrite() throws IOException {
        write("n1", "/tmp/large", OLD);
        write("n1", "/tmp/writable", OLD);
        lab.exec("n1", "truncate", "-s", "65M", "/tmp/large").requireSuccess();
        for (String call : List.of(
                "map('/tmp/large')",
                "map('/tmp/writable', mode='r+')",
                "map('/tmp/writable', mmap.MAP_SHARED, 'r+')")) {
            try (Program program = new Program()) {
                program.moveTo("n2");
                assertEquals("mapped", program.evaluate(call));
                Waits.until(
                        "the program is at home", TIMEOUT, () -> program.node().equals("n1"));
                assertEquals("old text", program.evaluate("read(*maps)"));
            }
        }
    }

    @Test
    void sharedMappingStaysAwayUntilTheFileIsWritten() throws IOException {
        write("n1", "/tmp/shared", OLD);
        try (Program program = new Program()) {
            program.moveTo("n2");
            assertEquals("mapped", program.evaluate("map('/tmp/shared', mmap.MAP_SHARED)"));
            assertEquals("old text", program.evaluate("read('/tmp/shared')"));
            assertEquals(0, program.homecomings());
            Files.writeString(home.file("/tmp/shared"), NEW, StandardOpenOption.WRITE);
            assertEquals("new text", program.evaluate("read('/tmp/shared')"));
        }
    }

    /** The kernel gives the new memory the addresses of the file, which the deputy still has mapped. */
    @Test
    void memoryAtTheAddressOfAnUnmappedFileKeepsItsContents() throws IOException {
        write("n1", "/tmp/unmapped", OLD);
        try (Program program = new Program()) {
            program.moveTo("n2");
            assertEquals("mapped", program.evaluate("map('/tmp/unmapped', mmap.MAP_SHARED)"));
            assertEquals(
                    "None",
                    program.evaluate(
                            "maps['/tmp/unmapped'].close() or maps.update(zeros=mmap.mmap(-1, 16000, mmap.MAP_PRIVATE, 1))"));
            program.moveTo("n1");
            assertEquals("False", program.evaluate("any(maps['zeros'][:])"));
        }
    }

    /** All nodes of a lab see the same /var/tmp, so the program would also notice a host that opens the file. */
    @ParameterizedTest
    @ValueSource(strings = {"data", "."})
    void movesCauseNoEventsForAWatchedFile(String watched) throws IOException {
        Path directory = Files.createTempDirectory(Path.of("/var/tmp"), "fulcrum-watched");
        Path file = Files.writeString(directory.resolve("data"), OLD);
        try (Program program = new Program()) {
            assertEquals("mapped", program.evaluate("map('" + file + "')"));
            program.evaluate("maps.update(libc=__import__('ctypes').CDLL(None), select=__import__('select').select)");
            String events = program.evaluate("maps['libc'].inotify_init()");
            String watch = "maps['libc'].inotify_add_watch(%s, b'%s', 0x21)"
                    .formatted(events, directory.resolve(watched)); // IN_ACCESS and IN_OPEN
            assertEquals("1", program.evaluate(watch));
            String hasEvents = "bool(maps['select']([" + events + "], [], [], 0)[0])";
            for (String node : List.of("n2", "n3", "n1")) {
                program.moveTo(node);
                assertEquals("old text", program.evaluate("read('" + file + "')"));
                assertEquals("False", program.evaluate(hasEvents), node);
            }
            assertEquals(OLD, Files.readString(file));
            assertEquals("True", program.evaluate(hasEvents));
        } finally {
            Files.delete(file);
            Files.delete(directory);
        }
    }

    /** The nodes n1 and n2 have separate copies of the file, which only their hashes show to be equal. */
    @Test
    void estimateIncludesOnlyFilesThatTheTargetLacks() throws IOException {
        String text = OLD.repeat(1000);
        write("n1", "/tmp/data", text);
        write("n2", "/tmp/data", text);
        try (Program program = new Program()) {
            assertEquals("mapped", program.evaluate("map('/tmp/data')"));
            JsonObject verdict = home.explain(program.pid, "n3");
            assertTrue(verdict.get("estimatedBytes").getAsLong() > text.length(), verdict::toString);
            assertTrue(verdict.toString().contains("missing-files"), verdict::toString);
            Waits.until(
                    "both nodes have hashed the file",
                    Duration.ofSeconds(90),
                    () -> home.explain(program.pid, "n2").get("estimatedBytes").getAsLong() < text.length());
            program.moveTo("n2");
            assertEquals(
                    0,
                    lab.exec("n2", "sh", "-c", "grep -q /tmp/data /proc/[0-9]*/maps")
                            .status());
        }
    }
}
