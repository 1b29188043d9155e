package org.fulcrum.lab.program;

import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SelfMovingScript;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests changes to the limits and the scheduling of a program that is away. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.guest")
@Tag("runtime.home")
@Tag("runtime.move")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChangedSettingsTest {
    /** Starts a shell that stays at home. The function {@code at_home} makes this shell run a command. */
    private static final String HELPERS = """
            import subprocess, threading, time
            shell = subprocess.Popen("sh", stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
            def at_home(command):
                print(command, ">/dev/null; echo $?", file=shell.stdin, flush=True)
                assert shell.stdout.readline().strip() == "0", command
            def wait_until(condition):
                deadline = time.monotonic() + 30
                while not condition():
                    assert time.monotonic() < deadline, "the change has no effect"
                    time.sleep(0.05)
            def start_thread():
                thread = threading.Thread(target=threading.Event().wait, daemon=True)
                thread.start()
                return thread.native_id
            def nice(tid):
                with open("/proc/self/task/%d/stat" % tid) as file:
                    return int(file.read().split()[18])
            def fails(work):
                try:
                    work()
                except OSError:
                    return True
                return False
            processor = min(os.sched_getaffinity(0))
            """;

    private final Lab lab;

    ChangedSettingsTest(Lab lab) {
        this.lab = lab;
    }

    @SecondTier
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            os.getpid()    | taskset -pc {processor} {tid} | os.sched_getaffinity(tid) == {processor}
            os.getpid()    | renice -n 17 -p {tid}         | nice(tid) == 17
            os.getpid()    | chrt --batch -p 0 {tid}       | os.sched_getscheduler(tid) == os.SCHED_BATCH
            start_thread() | renice -n 17 -p {tid}         | nice(tid) == 17
            os.getpid()    | prlimit --data=1000000000: --pid {tid} | fails(lambda: mmap.mmap(-1, 1 << 30, mmap.MAP_PRIVATE))
            os.getpid()    | prlimit --fsize=1: --pid {tid} | fails(lambda: os.pwrite(file.fileno(), b"a", 1))
            """)
    void changeByAnotherProcessTakesEffectAndIsKept(String thread, String command, String effect) throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                file = tempfile.TemporaryFile()
                move("n2")
                tid = %s
                at_home(f"%s")
                has_effect = lambda: %s
                wait_until(has_effect)
                for node in "n3", "n1":
                    move(node)
                    assert has_effect(), node
                """.formatted(thread, command, effect));
    }

    @Test
    void changesOfProgramAndAnotherProcessAreBothKept() throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                move("n2")
                os.sched_setscheduler(0, os.SCHED_BATCH, os.sched_param(0))
                os.sched_setaffinity(0, {processor})
                at_home("renice -n 17 -p %d" % os.getpid())
                wait_until(lambda: nice(os.getpid()) == 17)
                assert os.sched_getscheduler(0) == os.SCHED_BATCH
                assert os.sched_getaffinity(0) == {processor}
                """);
    }

    /** The last move fails if the program has come home earlier. */
    @SecondTier
    @Test
    void ownChangesDoNotBringProgramHome() throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                older = start_thread()
                for step, node in enumerate(("n2", "n3")):
                    move(node)
                    os.setpriority(os.PRIO_PROCESS, 0, 15 + step)
                    os.setpriority(os.PRIO_PROCESS, older, 17 + step)
                    os.sched_setscheduler(0, os.SCHED_BATCH, os.sched_param(0))
                    os.sched_setaffinity(0, {processor})
                    start_thread()
                    at_home("prlimit --nofile=%d: --pid %d" % (1000 - step, os.getpid()))
                    end, size = time.monotonic() + 1.5, 1 << 40
                    while time.monotonic() < end:
                        size += 1
                        for limit in resource.RLIMIT_DATA, resource.RLIMIT_FSIZE:
                            resource.setrlimit(limit, (size, -1))
                    time.sleep(1.5)
                move("n1")
                """);
    }
}
