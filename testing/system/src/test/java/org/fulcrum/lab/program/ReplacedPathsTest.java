package org.fulcrum.lab.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.ProgramRun;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.lab.Waits;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Makes the paths of a migrated program's files lead to other files, which the daemon must not open. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.home")
@Tag("runtime.linux")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReplacedPathsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Lab lab;
    private final LabNode home;

    ReplacedPathsTest(Lab lab) throws IOException {
        this.lab = lab;
        home = LabNode.of(lab, "n1");
        Files.createDirectories(home.file(Programs.DIRECTORY));
    }

    /** The daemon completes the status of a process with the lines of its deputy. */
    @Test
    void programWithItsOwnProcCannotReadAFileOfRoot() throws IOException {
        start("own-proc", """
                chmod 777 .; (umask 077; echo 'Secret: of root' >secret)
                cat >program.py <<'END'
                import os, time
                status = os.open("/proc/1/status", os.O_RDONLY)
                os.system("mount -t tmpfs own /proc; mkdir /proc/1; ln -s $PWD/secret /proc/1/status")
                open("ready", "w").close()
                while not os.path.exists("go"): time.sleep(0.01)
                with open("new", "wb") as f: f.write(os.read(status, 4096))
                os.rename("new", "text")
                time.sleep(1000)
                END
                $START setpriv --reuid=65534 --regid=65534 --clear-groups unshare -rpf --mount-proc /usr/bin/python3 program.py""");
        int pid = Integer.parseInt(shell("pgrep -fx '/usr/bin/python3 program.py'"));
        try {
            Waits.until(
                    "the program is managed", TIMEOUT, () -> shell("fulcrum ps").contains(Integer.toString(pid)));
            move(pid, "n2");
            Files.createFile(file("own-proc", "go"));
            Waits.until("the program has read", TIMEOUT, () -> Files.exists(file("own-proc", "text")));

            String text = Files.readString(file("own-proc", "text"));
            assertTrue(text.startsWith("Name:\tpython3\n"), text);
        } finally {
            shell("kill -KILL " + pid);
        }
    }

    /**
     * The name is too long for a copy on the host, so the daemon compares the memory with the file at the homecoming.
     * The first file of each tmpfs has the same inode number.
     */
    @Test
    void homecomingDoesNotOpenAPipeThatHasThePathOfAMappedFile() {
        String directory = Programs.DIRECTORY + "/mapped/disk";
        String path = directory + "/" + "n".repeat(250);
        int pid = start("mapped", """
                mkdir disk; mount -t tmpfs first disk; echo text >%1$s
                $START /usr/bin/python3 -c '
                import mmap, time
                with open("%1$s") as f: m = mmap.mmap(f.fileno(), 0, mmap.MAP_SHARED, mmap.PROT_READ)
                open("ready", "w").close()
                time.sleep(1000)'""".formatted(path));
        try {
            move(pid, "n2");
            String inode = shell("stat -c %i " + path);
            assertEquals(
                    inode, shell("mount -t tmpfs second " + directory + "; mkfifo " + path + "; stat -c %i " + path));
            move(pid, "n1");

            assertTrue(shell("cat /proc/" + pid + "/maps").contains(path), "the file is not mapped again");
        } finally {
            shell("kill -KILL " + pid + "; while umount --lazy " + directory + "; do :; done");
        }
    }

    /** The daemon searches /dev/shm for the names of semaphores. */
    @Test
    void preflightDoesNotOpenAPipeInPlaceOfADirectory() {
        int pid = start("semaphore", """
                $START unshare -m /usr/bin/python3 -c '
                import multiprocessing, os, time
                semaphore = multiprocessing.get_context("fork").Semaphore()
                os.system("mount -t tmpfs own /dev; mkfifo /dev/shm")
                open("ready", "w").close()
                time.sleep(1000)'""");
        try {
            String answer = home.migrate(pid, "n2").toString();

            assertTrue(answer.contains("shares semaphores"), answer);
        } finally {
            shell("kill -KILL " + pid);
        }
    }

    private int start(String name, String script) {
        int pid = new ProgramRun(lab, home, name, script, ProgramRun.Start.RUN).pid(TIMEOUT);
        Waits.until(name + " is ready", TIMEOUT, () -> Files.exists(file(name, "ready")));
        return pid;
    }

    private Path file(String program, String name) {
        return home.file(Programs.DIRECTORY + "/" + program + "/" + name);
    }

    private String shell(String script) {
        return lab.exec("n1", "sh", "-ec", script).requireSuccess().strip();
    }

    private void move(int pid, String node) {
        JsonObject result = home.migrate(pid, node).getAsJsonObject("result");
        assertEquals("moved", result.get("outcome").getAsString(), result::toString);
    }
}
