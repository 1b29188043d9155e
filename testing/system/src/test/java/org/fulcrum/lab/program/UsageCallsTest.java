package org.fulcrum.lab.program;

import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SelfMovingScript;
import org.fulcrum.lab.SharedLab;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests that the ways in which a program reads its processor time agree with each other. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.guest")
@Tag("runtime.linux")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UsageCallsTest {
    private static final String SPEND = """
            import time
            def spend(seconds):
                end = time.process_time() + seconds
                while time.process_time() < end:
                    sum(range(10_000))
            """;

    private final Lab lab;

    UsageCallsTest(Lab lab) {
        this.lab = lab;
    }

    @Test
    void readingTheUsageAddsNoTimeOfOtherThreads() throws Exception {
        SelfMovingScript.run(lab, """
                import time
                move("n2")
                process, thread = time.process_time(), time.thread_time()
                for _ in range(20_000):
                    resource.getrusage(resource.RUSAGE_SELF)
                process, thread = time.process_time() - process, time.thread_time() - thread
                assert process < 1.5 * thread + 0.02, (process, thread)
                """);
    }

    @Test
    void callsThatBypassTheLibraryAgreeOnAHost() throws Exception {
        SelfMovingScript.run(lab, SPEND + """
                def direct(nr, which, per_second):
                    fields = (ctypes.c_long * 18)()
                    assert libc.syscall(nr, which, fields) == 0
                    return fields[0] + fields[2] + (fields[1] + fields[3]) / per_second
                for node in "n2", "n3", "n1", "n2":
                    spend(0.2)
                    move(node)
                    for nr, which, per_second in (228, 2, 1e9), (228, 3, 1e9), (98, 0, 1e6), (98, 1, 1e6):
                        clock = time.thread_time if which % 2 else time.process_time
                        before, seconds, after = clock(), direct(nr, which, per_second), clock()
                        assert node == "n1" or before - 0.02 < seconds < after + 0.02, (nr, before, seconds, after)
                """);
    }

    @Test
    void userAndSystemTimeOfAThreadNeverGoBack() throws Exception {
        SelfMovingScript.run(lab, SPEND + """
                for node in 3 * ["n2", "n3", "n1"]:
                    spend(0.013)
                    for _ in range(5_000):
                        os.getpid()
                    before = resource.getrusage(resource.RUSAGE_THREAD)
                    move(node)
                    after = resource.getrusage(resource.RUSAGE_THREAD)
                    assert after.ru_utime >= before.ru_utime and after.ru_stime >= before.ru_stime, (before, after)
                """);
    }

    @Test
    void timesIncludesAChildRightAfterTheWait() throws Exception {
        SelfMovingScript.run(lab, SPEND + """
                children = []
                for _ in range(8):
                    children.append(os.fork())
                    if children[-1] == 0:
                        spend(0.04)
                        os._exit(0)
                    os.waitid(os.P_PID, children[-1], os.WEXITED | os.WNOWAIT)
                move("n2")
                for child in children:
                    before = sum(os.times()[2:4])
                    os.waitpid(child, 0)
                    assert sum(os.times()[2:4]) > before
                start = os.times().elapsed
                time.sleep(0.05)
                assert os.times().elapsed > start
                """);
    }
}
