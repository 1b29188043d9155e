package org.fulcrum.lab.program;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.RunComparison;
import org.fulcrum.lab.SelfMovingScript;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs programs on hosts whose kernels lack wait-killable, as those of RHEL 9 and Ubuntu 22.04 do. */
@SecondTier
@Tag("lab")
@Tag("runtime.linux")
@Tag("runtime.guest")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TracedCallsTest {
    private final Lab lab =
            Lab.up("t-traced", 3, Map.of(), List.of("n2: kernel.hide=wait-killable", "n3: kernel.hide=wait-killable"));
    private final RunComparison comparison;

    TracedCallsTest() throws IOException {
        comparison = new RunComparison(lab);
    }

    @AfterAll
    void down() {
        lab.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"signals", "ticks", "threads", "large-calls"})
    void resultIsTheSameWithAndWithoutMoves(String name) {
        comparison.compareRuns(name);
    }

    /** The timer of processor time runs in the host's kernel, and the other timer at home. */
    @Test
    void equalCallsRunOnceEachWhileSignalsArriveAllTheTime() throws Exception {
        SelfMovingScript.run(lab, """
                arrived = []
                file = tempfile.TemporaryFile(buffering=0)
                move("n2")
                import decimal  # maps a library on the host
                for number, timer in (signal.SIGALRM, signal.ITIMER_REAL), (signal.SIGPROF, signal.ITIMER_PROF):
                    signal.signal(number, lambda *_: arrived.append(1))
                    signal.siginterrupt(number, False)
                    signal.setitimer(timer, 0.001, 0.001)
                for _ in range(30_000):
                    assert libc.write(file.fileno(), b"x", 1) == 1
                signal.setitimer(signal.ITIMER_REAL, 0)
                signal.setitimer(signal.ITIMER_PROF, 0)
                assert file.tell() == 30_000, file.tell()
                assert len(arrived) > 10, len(arrived)
                move("n1")  # fails if the program has come home meanwhile
                """);
    }
}
