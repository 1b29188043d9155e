package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A moved job keeps its processes, signals and timers, and its owner is warned of what cannot be kept. */
@SecondTier
@ExtendWith(SharedLab.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("lab")
@Tag("runtime.job")
@Tag("runtime.move")
@Tag("runtime.linux")
@Tag("runtime.jobmanager")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JobIdentityTest {
    private final Lab lab;

    JobIdentityTest(Lab lab) {
        this.lab = lab;
    }

    private String explain(ScriptJob job) {
        return lab.fulcrum("n1", "explain", "--job", job.id(), "n2", "--json").text();
    }

    @Test
    void daemonWithATitleAndWithoutVariablesMovesWithItsJob() throws IOException {
        String script = """
                env -i setsid perl -e 'fork and exit; $0 = "service"; select(undef, undef, undef, 0.05) until -e "go";
                    system("/bin/hostname >daemon.new; /bin/mv daemon.new daemon")' </dev/null >/dev/null 2>&1
                """ + ScriptJob.PAUSE + "until [ -e daemon ]; do sleep 0.05; done";
        try (ScriptJob job = new ScriptJob(lab, script)) {
            job.moveTo("n2");

            job.finish().requireSuccess();
            assertEquals("n2", job.text("daemon"));
        }
    }

    @Test
    void adoptedJobTakesALaterDaemonAlong() throws IOException {
        String script = """
                cd /; echo $$; read -r
                daemon=$(env -i setsid sh -c 'sleep 300 </dev/null >/dev/null 2>&1 & echo $!')
                echo begun; read -r; kill $daemon && hostname
                """;
        Process shell = lab.startCommand(
                "n1", "setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", "bash", "-c", script);
        String pid = shell.inputReader().readLine();
        lab.fulcrum("n1", "adopt", pid).requireSuccess();
        shell.outputWriter().append('\n').flush();
        assertEquals("begun", shell.inputReader().readLine());

        lab.fulcrum("n1", "migrate", "--job", pid, "n2").requireSuccess();

        shell.outputWriter().append('\n').close();
        assertEquals("n2", shell.inputReader().readLine());
    }

    @Test
    void jobsOnOneNodeGetDifferentPids() throws IOException {
        String script = ScriptJob.PAUSE + "for i in {1..300}; do sh -c 'echo $$'; done";
        try (ScriptJob first = new ScriptJob(lab, script);
                ScriptJob second = new ScriptJob(lab, script)) {
            first.moveTo("n2");
            second.moveTo("n2");
            first.finish().requireSuccess();
            second.finish().requireSuccess();

            assertEquals(
                    600,
                    (first.text("out") + "\n" + second.text("out"))
                            .lines()
                            .distinct()
                            .count());
        }
    }

    /** The child has a handler, and counts. Each signal is sent while the child's copy at the old home still exists. */
    @Test
    void childGetsEachSignalThatWasSentDuringTheMove() throws IOException {
        String script = """
                head -c 200M /dev/urandom >$(mktemp -p /tmp ballast.XXXXXX)
                /usr/bin/python3 -c "import os, signal
                signal.pthread_sigmask(signal.SIG_BLOCK, [40]); count = 0
                open('child', 'w').write(str(os.getpid())); open('ready', 'w').close()
                while (got := signal.sigtimedwait([40], 0.05)) or not os.path.exists('go'): count += bool(got)
                print(count)"
                rm /tmp/ballast.*
                """;
        // The last signal may arrive between the old home's search for signals and the end of its copy.
        String sender = "n=0; echo begun; while kill -40 $0 2>/dev/null; do n=$((n + 1)); sleep 0.05; done; echo $n";
        try (ScriptJob job = new ScriptJob(lab, script)) {
            Process signals = lab.startCommand("n1", "bash", "-c", sender, job.text("child"));
            assertEquals("begun", signals.inputReader().readLine());
            job.moveTo("n2");
            int sent = Integer.parseInt(signals.inputReader().readLine());

            job.finish().requireSuccess();
            int received = Integer.parseInt(job.text("out"));
            assertTrue(received <= sent && received >= sent - 1, received + " of " + sent);
        }
    }

    @Test
    void alarmAndTimerfdCountThePause() throws IOException {
        String script = """
                head -c 200M /dev/urandom >$(mktemp -p /tmp weight.XXXXXX)
                /usr/bin/python3 -c "import ctypes, os, signal, time
                libc = ctypes.CDLL(None); times = (ctypes.c_long * 4)(0, 0, 1000, 0); fd = libc.timerfd_create(1, 0)
                def ends():
                    libc.timerfd_gettime(fd, times); alarm = signal.getitimer(0)[0]; now = time.monotonic()
                    return now + times[2] + times[3] / 1e9, now + alarm
                def best(): return [min(values) for values in zip(*(ends() for _ in range(20)))]
                libc.timerfd_settime(fd, 0, times, None); signal.alarm(1000); before = best(); open('ready', 'w').close()
                while not os.path.exists('go'): time.sleep(0.05)
                print(*(round((b - a) * 1000) for a, b in zip(before, best())))"
                rm /tmp/weight.*
                """;
        try (ScriptJob job = new ScriptJob(lab, script)) {
            job.moveTo("n2");

            job.finish().requireSuccess();
            assertTrue(
                    Stream.of(job.text("out").split(" ")).allMatch(millis -> Math.abs(Integer.parseInt(millis)) < 150),
                    () -> "the timers are late by these milliseconds: " + job.text("out"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', textBlock = """
            echo $$ >first.pid; hostname >log; bash -c 'PAUSE'; true                  # ''
            bash -c 'echo $(hostname) $$ >guard; PAUSE'; true                         # job-pid-file
            bash -c 'mkdir a; ln -s $(hostname):$$ a/b; PAUSE'; true                  # job-pid-file
            MASTER=tcp://$(hostname):7077 bash -c 'PAUSE'; true                       # job-host-name
            cp /usr/lib/*/libz.so.1 libjvm.so; LD_PRELOAD=./libjvm.so bash -c 'sleep 300 & PAUSE kill $!'; true # job-start-time
            """)
    void onlyAffectedJobsGetAWarning(String script, String code) throws IOException {
        try (ScriptJob job = new ScriptJob(lab, script.replace("PAUSE", ScriptJob.PAUSE))) {
            String explanation = explain(job);

            assertEquals(
                    code,
                    Pattern.compile("job-[a-z-]+(?=\")")
                            .matcher(explanation)
                            .results()
                            .map(found -> found.group())
                            .distinct()
                            .collect(Collectors.joining(" ")),
                    explanation);
            job.moveTo("n2");
            job.finish().requireSuccess();
        }
    }

    /** Otherwise the search would walk through /proc for a job in the root directory, and fail at ended processes. */
    @Test
    void searchForPidFilesEntersNoMountPoint() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, "mkdir a; bash -c 'echo x$$ >number; " + ScriptJob.PAUSE + "'; true")) {
            String directory = job.file("a").toString();
            String write = "cd $0; cut -c2- ../number >guard; chown nobody . guard";

            lab.exec("n1", "sh", "-ec", "mount -t tmpfs none $0; " + write, directory)
                    .requireSuccess();
            String belowAMount = explain(job);
            lab.exec("n1", "sh", "-ec", "umount $0; " + write, directory).requireSuccess();

            assertEquals(
                    List.of(false, true),
                    List.of(belowAMount.contains("job-pid-file"), explain(job).contains("job-pid-file")));
            job.finish().requireSuccess();
        }
    }

    @Test
    void jobStaysWhileAnotherProcessCouldTakeItsLock() throws IOException {
        try (ScriptJob job = new ScriptJob(lab, "exec 7>lock; flock 7; " + ScriptJob.PAUSE)) {
            Lab.CommandResult move = lab.exec(
                    "n1",
                    "sh",
                    "-c",
                    "exec fulcrum migrate --job $0 n2 8<$1",
                    job.id(),
                    job.file("lock").toString());

            assertTrue(move.errors().contains("could lock during the move"), move.text() + move.errors());
            job.moveTo("n2");
            job.finish().requireSuccess();
        }
    }

    @Test
    void explainRefusesAProcessWhoseFirstThreadHasEnded() throws IOException {
        String script = """
                /usr/bin/python3 -c "import ctypes, os, threading, time
                def wait():
                    while ' Z ' not in open('/proc/self/stat').read(): time.sleep(0.05)
                    open('ready', 'w').close()
                    while not os.path.exists('go'): time.sleep(0.05)
                    os._exit(0)
                threading.Thread(target=wait).start(); ctypes.CDLL(None).syscall(60, 0)"; hostname
                """;
        try (ScriptJob job = new ScriptJob(lab, script)) {
            String explanation = explain(job);

            assertTrue(explanation.contains("its first thread has ended"), explanation);
            job.finish().requireSuccess();
        }
    }
}
