package org.fulcrum.lab.program;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.Programs;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that waits and transfers end as usual although moves interrupt them. The calls are in continued.c. */
@SecondTier
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.linux")
@Tag("runtime.home")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InterruptedCallsTest {
    private final Lab lab;
    private final String executable;

    InterruptedCallsTest(Lab lab) throws IOException {
        this.lab = lab;
        executable = Programs.compile(LabNode.of(lab, "n1"), "continued");
    }

    @ParameterizedTest(name = "calls begin on {0} and move to {1}")
    @CsvSource({"home, n2 n3 home n2", "n2, n3 home"})
    void callsContinueAfterMoves(String firstNode, String route) throws IOException, InterruptedException {
        Process program = lab.startCommand("n1", "fulcrum", "run", "--no-auto", "--", executable);
        String pid = program.inputReader().readLine();
        if (!firstNode.equals("home")) {
            lab.fulcrum("n1", "migrate", pid, firstNode).requireSuccess();
        }
        sendLine(program);
        assertEquals("waiting", program.inputReader().readLine());
        for (String node : List.of(route.split(" "))) {
            lab.fulcrum("n1", "migrate", pid, node).requireSuccess();
        }
        sendLine(program);
        assertEquals("0 wrong", program.inputReader().readLine());
        assertEquals(0, program.waitFor());
    }

    private static void sendLine(Process program) throws IOException {
        program.getOutputStream().write('\n');
        program.getOutputStream().flush();
    }
}
