package org.fulcrum.lab.mpi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.fulcrum.lab.GlusterVolume;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A client of the lab's GlusterFS keeps its cached pages until the size of the file changes. These jobs read each page
 * only once, so they get old bytes only from pages that Fulcrum has left in the cache.
 */
@SecondTier
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Tag("native-btl.guard")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PartsOnGlusterTest {
    /** A file of more than 4 MiB counts as large. */
    private static final String COPY_LIMIT = "checkpoint.copy.limit=64 MiB";

    /** {@code first} and {@code second} execute a line of Python in that part, and return what the line prints. */
    private static final String PRELUDE = """
            import os, subprocess, sys, time
            path = sys.argv[1]
            def write(data, offset):
                os.pwrite(table, data, offset); os.fsync(table)
            def wait(name):
                open("before-" + name, "w").close()
                while not os.path.exists(name): time.sleep(0.05)
            if len(sys.argv) > 2:
                for line in sys.stdin:
                    exec(line); print(flush=True)
                sys.exit()
            def part(*command):
                child = subprocess.Popen([*command, sys.executable, os.path.abspath(__file__), path, "serve"],
                                         stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
                def run(line):
                    print(line, file=child.stdin, flush=True)
                    return "".join(iter(lambda: child.stdout.readline().strip(), ""))
                return run
            first, second = part(), part("ssh", "n2")
            """;

    private final Lab lab = Lab.up("t-parts-gluster", 2, Map.of(), List.of("n1: " + COPY_LIMIT, "n2: " + COPY_LIMIT));
    private int tableCount;

    @BeforeAll
    void mount() throws IOException {
        GlusterVolume volume = new GlusterVolume(lab);
        for (String node : List.of("n1", "n2")) {
            volume.mount(node, "--entry-timeout=0 --attribute-timeout=0");
        }
    }

    @AfterAll
    void down() {
        lab.close();
    }

    /** Starts a job on a new file that begins with "stale". Returns when the job waits for the file {@code pause}. */
    private PartsJob start(int tableBytes, String pause, String program) throws IOException {
        String table = "/mnt/table" + ++tableCount;
        String create = "printf stale >$0; truncate -s $1 $0; chown nobody $0; dd if=$0 iflag=nocache count=0";
        lab.exec("n1", "sh", "-ec", create, table, Integer.toString(tableBytes)).requireSuccess();
        PartsJob job = new PartsJob(
                lab,
                "n1",
                "--nodes n1,n2 --protect 1h",
                "cat >job.py <<'END'\n" + PRELUDE + program + "END\n/usr/bin/python3 job.py " + table);
        job.awaitFile("before-" + pause);
        job.awaitProtected();
        return job;
    }

    private void restart(PartsJob job) {
        lab.exec("n2", "pkill", "-KILL", "--newest", "--exact", "fulcrum-keeper")
                .requireSuccess();
        Waits.until(
                "the job has restarted",
                PartsJob.TIMEOUT,
                () -> job.order("events")
                        .text()
                        .lines()
                        .anyMatch(line -> line.contains(job.id()) && line.contains("has died")),
                () -> job.order("events").text());
    }

    /** A checkpoint reads the header of a written file, and copies a small file that is open for reading. */
    @ParameterizedTest
    @ValueSource(strings = {"O_RDWR", "O_RDONLY"})
    void checkpointLeavesNoPagesThatHideTheWritesOfAnotherPart(String mode) throws IOException {
        try (PartsJob job = start(200_000, "go", """
                second("table = os.open(path, os.MODE)")
                wait("go")
                first("table = os.open(path, os.O_RDWR); write(b'first', 0)")
                print(second("print(os.pread(table, 5, 0).decode())"))
                """.replace("MODE", mode))) {
            job.checkpoint();
            assertEquals("first", job.finish());
        }
    }

    /**
     * The kernel cannot drop pages that it is still reading ahead. With both offsets at the end, no byte is saved
     * early.
     */
    @Test
    void guardReadsNothingAheadOfTheBlocksThatItSaves() throws IOException {
        try (PartsJob job = start(48 << 20, "go", """
                for run in first, second:
                    run("table = os.open(path, os.O_RDWR); os.lseek(table, 0, os.SEEK_END)")
                first("os.posix_fadvise(table, 0, 0, os.POSIX_FADV_RANDOM)")
                wait("go")
                seen, block = set(), 64 << 10
                for start in range(0, os.path.getsize(path), 8 * block):
                    ahead, length = start + 2 * block, 6 * block
                    second(f"write(b'a' * {length}, {ahead})")
                    first(f"write(b'xx', {start + block - 1})")
                    second(f"write(b'b' * {length}, {ahead})")
                    seen.update(first(f"print(os.pread(table, {length}, {ahead})[::4096].decode())"))
                print(*sorted(seen))
                """)) {
            job.checkpoint();
            assertEquals("b", job.finish());
        }
    }

    /** The checkpoint directory is on another file system, so the file returns as a copy. */
    @Test
    void rollbackLeavesNoPagesOfARestoredFile() throws IOException {
        try (PartsJob job = start(3_000_000, "remove", """
                wait("remove")
                if not os.path.exists("keep"): os.remove(path)
                wait("go")
                print(os.path.getsize(path))
                """)) {
            job.checkpoint();
            Files.createFile(job.file("remove"));
            job.awaitFile("before-go");
            Files.createFile(job.file("keep"));
            restart(job);
            assertEquals("3000000", job.finish());
            assertNoPageIsCached();
        }
    }

    /** The smaller file goes into the log. The larger one is copied once, and compared at the next checkpoint. */
    @ParameterizedTest
    @ValueSource(ints = {2_500_001, 9_500_001})
    void updatedFileIsRolledBackWithoutCachedPages(int bytes) throws IOException {
        try (PartsJob job = start(bytes, "fill", """
                first("table = os.open(path, os.O_RDWR)")
                second("table = os.open(path, os.O_RDWR)")
                offsets = range(os.path.getsize(path) - 7, 0, -300_007)
                wait("fill")
                for offset in offsets: second(f"write(b'{offset:07}', {offset})")
                wait("spoil")
                if not os.path.exists("keep"):
                    for offset in offsets: second(f"write(b'spoiled', {offset})")
                wait("go")
                right = bytearray(b"stale".ljust(os.path.getsize(path), bytes(1)))
                for offset in offsets: right[offset:offset + 7] = b"%07d" % offset
                print(open(path, "rb").read() == right)
                """)) {
            job.checkpoint();
            Files.createFile(job.file("fill"));
            job.awaitFile("before-spoil");
            job.checkpoint();
            Files.createFile(job.file("spoil"));
            job.awaitFile("before-go");
            Files.createFile(job.file("keep"));
            restart(job);
            assertNoPageIsCached();
            assertEquals("True", job.finish());
        }
    }

    /** A further file would show in the job's listings, and would make its rmdir(2) fail. */
    @Test
    void checkpointAndMigrationCreateNoFileInTheDirectoriesOfAJob() throws IOException {
        try (PartsJob job = start(5, "go", """
                os.mkdir(path + ".d")
                second("table = os.open(path + '.d/open', os.O_CREAT | os.O_WRONLY); os.utime(path + '.d', (7, 7))")
                wait("go")
                print(os.path.getmtime(path + ".d"))
                """)) {
            job.checkpoint();
            job.move("n2", "n1");
            assertEquals("7.0", job.finish());
        }
    }

    private void assertNoPageIsCached() {
        for (String node : List.of("n1", "n2")) {
            Lab.CommandResult pages = lab.exec(node, "fincore", "-rn", "-o", "PAGES", "/mnt/table" + tableCount);
            assertEquals("0", pages.text().strip(), node + " " + pages.errors());
        }
    }
}
