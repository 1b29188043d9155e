package org.fulcrum.lab.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.ProgramRun;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests how much of a program's memory is sent in a move, and which properties the memory has afterwards. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.move")
@Tag("runtime.linux")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MovedMemoryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long MIB = 1L << 20;

    /**
     * Reserves much memory but uses only a small part of it, and then sleeps. Each mapping has its own size, by which
     * the test finds the mapping again.
     */
    private static final String KEEPER_SOURCE = """
            #include <stdio.h>
            #include <string.h>
            #include <sys/mman.h>
            #include <unistd.h>

            static char *map(unsigned long bytes, int protection, int flags)
            {
                return mmap(NULL, bytes, protection, MAP_PRIVATE | MAP_ANONYMOUS | flags, -1, 0);
            }

            int main(void)
            {
                char *reserve = map(300UL << 30, PROT_NONE, MAP_NORESERVE);
                char *untouched = map(10UL << 30, PROT_READ | PROT_WRITE, MAP_NORESERVE);
                char *touched = map(1UL << 20, PROT_READ | PROT_WRITE, 0);
                char *locked = map(17UL << 12, PROT_READ | PROT_WRITE, 0);
                char *wiped = map(19UL << 12, PROT_READ | PROT_WRITE, 0);
                char *hidden = map(23UL << 12, PROT_READ | PROT_WRITE, 0);
                char *small = map(29UL << 12, PROT_READ | PROT_WRITE, 0);

                if (reserve == MAP_FAILED || untouched == MAP_FAILED || mlock(locked, 17UL << 12) != 0)
                    return 1;
                memset(touched, 't', 1UL << 20);
                madvise(wiped, 19UL << 12, MADV_WIPEONFORK);
                madvise(hidden, 23UL << 12, MADV_DONTDUMP);
                madvise(hidden, 23UL << 12, MADV_DONTFORK);
                madvise(small, 29UL << 12, MADV_NOHUGEPAGE);
                fclose(fopen("ready", "w"));
                sleep(1000);
                return 0;
            }
            """;

    private final Lab lab;
    private final LabNode home;

    MovedMemoryTest(Lab lab) {
        this.lab = lab;
        home = LabNode.of(lab, "n1");
    }

    @BeforeAll
    void compileKeeper() throws IOException {
        Files.createDirectories(home.file(Programs.DIRECTORY));
        Files.writeString(home.file(Programs.DIRECTORY + "/keeper.c"), KEEPER_SOURCE);
        lab.exec("n1", "gcc", "-O2", "-o", Programs.DIRECTORY + "/keeper", Programs.DIRECTORY + "/keeper.c")
                .requireSuccess();
    }

    @Test
    void unusedMemoryIsNotSentAndMemoryAdviceIsKept() {
        int pid = startAndAwaitReady("keep", "$START ../keeper");
        // The remaining bytes are the program's own code. Only the home node has this file.
        assertTrue(move(pid, "n2") < 2 * MIB);
        Map<Long, Set<String>> flagsOnN2 = flags("n2", "keeper");
        assertTrue(flagsOnN2.containsKey(300L << 20), () -> "the reserved mapping is missing: " + flagsOnN2);
        // The kernel may have merged this mapping with the neighbouring one, which is used.
        assertTrue(
                flagsOnN2.containsKey(10L << 20) || flagsOnN2.containsKey((10L << 20) + 1024),
                () -> "the unused mapping is missing: " + flagsOnN2);
        assertTrue(move(pid, "n3") < 2 * MIB);
        for (String node : new String[] {"n3", "n1"}) {
            Map<Long, Set<String>> flags = flags(node, "keeper");
            assertTrue(flags(flags, 17).contains("lo"), () -> node + ": the memory is not locked: " + flags);
            assertTrue(flags(flags, 19).contains("wf"), () -> node + ": MADV_WIPEONFORK is lost: " + flags);
            assertTrue(
                    flags(flags, 23).containsAll(Set.of("dd", "dc")),
                    () -> node + ": MADV_DONTDUMP or MADV_DONTFORK is lost: " + flags);
            assertTrue(flags(flags, 29).contains("nh"), () -> node + ": MADV_NOHUGEPAGE is lost: " + flags);
            if (node.equals("n3")) {
                assertTrue(move(pid, "n1") < 2 * MIB);
            }
        }
        end(pid);
    }

    @Test
    void codeAndLibrariesKnownToTheTargetAreNotSent() {
        int pid = startAndAwaitReady(
                "idle", "$START /usr/bin/python3 -c 'import json, time; open(\"ready\", \"w\"); time.sleep(1000)'");
        move(pid, "n2");
        move(pid, "n1");
        long anonymousBytes = 1024 * kilobytes(pid, "RssAnon");
        long fileBytes = 1024 * kilobytes(pid, "RssFile");
        long sentBytes = move(pid, "n2");
        System.out.printf("second move: %d bytes; anonymous %d, of files %d%n", sentBytes, anonymousBytes, fileBytes);
        assertTrue(
                sentBytes <= anonymousBytes,
                () -> sentBytes + " bytes were sent, but the program has only " + anonymousBytes);
        end(pid);
    }

    @Test
    void moveIsRefusedIfADescriptorRefersToSealedMemory() {
        int pid = startAndAwaitReady(
                "reached",
                "$START /usr/bin/python3 -c 'import fcntl, mmap, os, time; fd = os.memfd_create(\"m\","
                        + " os.MFD_ALLOW_SEALING); os.ftruncate(fd, 4096); m = mmap.mmap(fd, 4096);"
                        + " fcntl.fcntl(fd, 1033, 2); open(\"ready\", \"w\"); time.sleep(1000)'");
        JsonObject result = home.migrate(pid, "n2").getAsJsonObject("result");
        assertEquals("refused", result.get("outcome").getAsString());
        assertTrue(result.toString().contains("the memory is sealed"), result::toString);
        end(pid);
    }

    /**
     * The program can map the memory again and release parts of it on any node. To read the memory like a file, the
     * program moves home.
     */
    @Test
    void openMemoryFilesMoveWithTheirProgram() throws IOException {
        String program = Programs.compile(home, "windows");
        Process run = lab.startCommand("n1", "sh", "-c", "echo $$; exec fulcrum run -- " + program);
        try (BufferedReader output = run.inputReader();
                BufferedWriter input = run.outputWriter()) {
            int pid = Integer.parseInt(output.readLine());
            assertEquals("ready", output.readLine());
            move(pid, "n2");
            assertEquals("unmapped", answer('u', input, output));
            move(pid, "n3");
            assertEquals("same", answer('m', input, output));
            assertEquals("n3", node(pid));
            assertEquals("unmapped", answer('u', input, output));
            move(pid, "n1");
            JsonObject refused = home.migrate(pid, "n2").getAsJsonObject("result");
            assertTrue(refused.toString().contains("contents that are not mapped"), refused::toString);
            assertEquals("same", answer('m', input, output));
            move(pid, "n2");
            assertEquals("empty", answer('p', input, output));
            assertEquals("n2", node(pid));
            assertEquals("same", answer('r', input, output));
            // The program already runs at home while the node still completes the move.
            Waits.until("the program is at home", TIMEOUT, () -> node(pid).equals("n1"));
        }
    }

    private static String answer(char command, BufferedWriter input, BufferedReader output) throws IOException {
        input.write(command);
        input.flush();
        return output.readLine();
    }

    private String node(int pid) {
        return home.process("n1", pid).orElseThrow().get("node").getAsString();
    }

    /**
     * A process writes to a file that an away program has mapped. The writer must wait until the program is home, where
     * it sees the new text.
     */
    @Test
    void writingAMappedFileBringsItsReaderHomeFirst() throws IOException {
        int pid = startAndAwaitReady("reader", """
                $START /usr/bin/python3 -c '
                import mmap, time
                with open("text", "w") as f: f.write("old text")
                with open("text") as f: m = mmap.mmap(f.fileno(), 0, mmap.MAP_SHARED, mmap.PROT_READ)
                open("ready", "w").close()
                while m[0:3] != b"new": time.sleep(0.01)
                open("seen", "w").close()
                time.sleep(1000)'""");
        move(pid, "n2");
        String directory = Programs.DIRECTORY + "/reader/";
        Files.writeString(home.file(directory + "text"), "new", StandardOpenOption.WRITE);
        Waits.until("the program sees the new text", TIMEOUT, () -> Files.exists(home.file(directory + "seen")));
        Waits.until("the program is at home", TIMEOUT, () -> node(pid).equals("n1"));
        end(pid);
    }

    /** Starts a program and waits until it has created the file {@code ready}. After that, the program only sleeps. */
    private int startAndAwaitReady(String name, String script) {
        ProgramRun run = new ProgramRun(lab, home, name, script, ProgramRun.Start.RUN);
        int pid = run.pid(TIMEOUT);
        Waits.until(
                name + " is ready", TIMEOUT, () -> Files.exists(home.file(Programs.DIRECTORY + "/" + name + "/ready")));
        return pid;
    }

    private long move(int pid, String node) {
        JsonObject result = home.migrate(pid, node).getAsJsonObject("result");
        assertEquals("moved", result.get("outcome").getAsString(), result::toString);
        return result.getAsJsonObject("cost").get("bytes").getAsLong();
    }

    private long kilobytes(int pid, String key) {
        String status =
                lab.exec("n1", "grep", key + ":", "/proc/" + pid + "/status").requireSuccess();
        return Long.parseLong(status.replaceAll("\\D", ""));
    }

    /** Returns the VmFlags of all mappings of a program on a node. The key is the size of the mapping in kB. */
    private Map<Long, Set<String>> flags(String node, String name) {
        String smaps = lab.exec(node, "sh", "-c", "cat /proc/$(pgrep -x " + name + ")/smaps")
                .requireSuccess();
        Map<Long, Set<String>> flags = new HashMap<>();
        long size = 0;
        for (String line : smaps.lines().toList()) {
            if (line.startsWith("Size:")) {
                size = Long.parseLong(line.replaceAll("\\D", ""));
            } else if (line.startsWith("VmFlags:")) {
                flags.put(size, Set.of(line.substring(8).strip().split(" ")));
            }
        }
        return flags;
    }

    private static Set<String> flags(Map<Long, Set<String>> flags, long pages) {
        return flags.getOrDefault(4 * pages, Set.of());
    }

    private void end(int pid) {
        lab.exec("n1", "kill", "-9", Integer.toString(pid));
    }
}
