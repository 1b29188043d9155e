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

/** Tests that a program that is away reads the processor clocks of other processes at home. */
@SecondTier
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.guest")
@Tag("runtime.home")
@Tag("runtime.move")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OtherProcessClockTest {
    /** Starts a child that uses some processor time and then stops, so that its clock is constant. */
    private static final String CHILD = """
            import atexit, errno, threading, time
            child = os.fork()
            if child == 0:
                sum(range(1000000))
                os.kill(os.getpid(), signal.SIGSTOP)
            atexit.register(os.kill, child, signal.SIGKILL)
            os.waitpid(child, os.WUNTRACED)
            while open("/proc/%d/syscall" % child).read().startswith("running"):
                time.sleep(0.01)
            def clock_of(pid):
                clock = ctypes.c_int()
                error = libc.clock_getcpuclockid(pid, ctypes.byref(clock))
                return error or clock.value
            used = time.clock_gettime_ns(clock_of(child))
            """;

    private final Lab lab;

    OtherProcessClockTest(Lab lab) {
        this.lab = lab;
    }

    @Test
    void clockOfChildHasSameValueAsAtHome() throws Exception {
        SelfMovingScript.run(lab, CHILD + """
                move("n2")
                assert time.clock_gettime_ns(clock_of(child)) == used > 0
                assert time.clock_getres(clock_of(child)) == time.clock_getres(clock_of(os.getpid()))
                assert clock_of(1 << 23) == errno.ESRCH
                move("n1")
                """);
    }

    /** These calls come from the vdso, which a thread must leave before it can move. */
    @Test
    void programMovesWhileItsThreadsReadTheClock() throws Exception {
        SelfMovingScript.run(lab, CHILD + """
                moving = True
                def read_clock():
                    value = (ctypes.c_long * 2)()
                    while moving:
                        assert libc.clock_gettime(clock_of(child), value) == 0
                        assert value[0] * 10**9 + value[1] == used
                threads = [threading.Thread(target=read_clock) for _ in range(4)]
                for thread in threads:
                    thread.start()
                for node in ("n2", "n3", "n1") * 4:
                    move(node)
                moving = False
                for thread in threads:
                    thread.join()
                """);
    }
}
