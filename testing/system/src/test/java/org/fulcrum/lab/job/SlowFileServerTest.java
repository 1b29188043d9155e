package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Objects;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Moves programs and jobs that read from a file system which is slow, and which reads directly into their memory. */
@ExtendWith(SharedLab.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.move")
@Tag("runtime.linux")
@Tag("runtime.precopy")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SlowFileServerTest {
    private static final String MOUNT = "/run/fulcrum/slow";

    /** A read is almost always in progress, and its buffer is among the first pages of a round. */
    private static final String READER = """
            exec /usr/bin/python3 -c "import mmap, os
            block = 15 * 4096; memory = mmap.mmap(-1, 96 << 20, mmap.MAP_PRIVATE); memory.write(b'x' * len(memory))
            view = memoryview(memory); file = os.open('%s/table', os.O_RDONLY); done = 0
            open('pid', 'w').write(str(os.getpid())); open('ready', 'w').close()
            while not os.path.exists('go') and done < 400 * block:
                done += os.readv(file, [view[done:done + block]])
            print(sum(memory[at] != at // 4096 %% 251 for at in range(0, done, 4096)), 'stale pages')"
            """.formatted(MOUNT);

    private final Lab lab;

    SlowFileServerTest(Lab lab) {
        this.lab = lab;
    }

    private final class Server implements AutoCloseable {
        private final Process process;
        private final String pid;

        Server() throws IOException {
            try (InputStream script = Objects.requireNonNull(getClass().getResourceAsStream("slow_files.py"))) {
                String program = new String(script.readAllBytes(), StandardCharsets.UTF_8);
                // Without the shell in between, the lab's own command would stop together with the server.
                process = lab.startCommand("n1", "sh", "-c", "/usr/bin/python3 -c \"$0\" $1; exit $?", program, MOUNT);
            }
            pid = Objects.requireNonNull(process.inputReader().readLine(), "the file server has not started");
        }

        void signal(String name) {
            lab.exec("n1", "kill", "-" + name, pid).requireSuccess();
        }

        @Override
        public void close() throws IOException {
            signal("CONT");
            process.getOutputStream().close();
            Lab.awaitResult(process, ScriptJob.TIMEOUT).requireSuccess();
        }
    }

    @Test
    void programGetsTheBytesOfAReadThatOutlastsAScan() throws IOException {
        try (Server _ = new Server();
                ScriptJob job = new ScriptJob(lab, READER)) {
            lab.fulcrum("n1", "migrate", job.text("pid"), "n2", "--pause", "50ms")
                    .requireSuccess();

            job.finish().requireSuccess();
            assertEquals("0 stale pages", job.text("out"));
        }
    }

    @SecondTier
    @Test
    void jobGetsTheBytesOfAReadThatOutlastsAScan() throws IOException {
        try (Server _ = new Server();
                ScriptJob job = new ScriptJob(lab, READER)) {
            job.migrate("n2", "--pause", "50ms").requireSuccess();

            job.finish().requireSuccess();
            assertEquals("0 stale pages", job.text("out"));
        }
    }

    /** The server stops when the job's mappings show that the rounds have begun. That needs Linux 6.7. */
    @SecondTier
    @Test
    void frozenJobResumesIfItsFileServerFallsSilent() throws IOException {
        String script = """
                exec /usr/bin/python3 -c "import os, time
                file = open('%s/table'); data = b'x' * (200 << 20); open('pid', 'w').write(str(os.getpid())); open('ready', 'w').close()
                while not os.path.exists('go'): time.sleep(0.05)
                open('resumed', 'w').close()
                while not os.path.exists('end'): time.sleep(0.05)
                print(os.uname().nodename)"
                """.formatted(MOUNT);
        try (Server server = new Server();
                ScriptJob job = new ScriptJob(lab, script)) {
            String stopInRounds = "until grep -q ' uw' /proc/$0/smaps; do :; done; kill -STOP $1";
            Process stopper = lab.startCommand("n1", "sh", "-c", stopInRounds, job.text("pid"), server.pid);
            String failure = job.migrate("n2", "--pause", "50ms").errors();
            job.resume();
            job.await("resumed");
            server.signal("CONT");
            Files.writeString(job.file("end"), "");

            assertTrue(failure.contains("rolled back") && failure.contains("has got no answer"), failure);
            Lab.awaitResult(stopper, ScriptJob.TIMEOUT).requireSuccess();
            job.finish().requireSuccess();
            assertEquals("n1", job.text("out"));
        }
    }

    @SecondTier
    @Test
    void jobStaysWhileItsFileServerIsSilent() throws IOException {
        try (Server server = new Server();
                ScriptJob job = new ScriptJob(lab, "exec 7<" + MOUNT + "/table; " + ScriptJob.PAUSE + "hostname")) {
            server.signal("STOP");
            Lab.CommandResult explanation =
                    lab.exec("n1", ScriptJob.TIMEOUT, "fulcrum", "explain", "--job", job.id(), "n2");
            String refusal = job.migrate("n2").errors();
            server.signal("CONT");

            assertTrue(
                    explanation.text().contains("has got no answer for 10 s"),
                    explanation.text() + explanation.errors());
            assertTrue(refusal.contains("an earlier access to its files has not ended"), refusal);
            Waits.until(
                    "the job can move again",
                    ScriptJob.TIMEOUT,
                    () -> job.migrate("n2").status() == 0);
            job.finish().requireSuccess();
            assertEquals("n2", job.text("out"));
        }
    }
}
