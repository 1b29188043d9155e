package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests signals that the threads of a guest send to each other. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.guest")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ThreadSignalsTest {
    private final Lab lab;

    ThreadSignalsTest(Lab lab) {
        this.lab = lab;
    }

    @Test
    void signalArrivesWhileItsThreadBeginsACall() throws IOException, InterruptedException {
        Process program =
                lab.startCommand("n1", "fulcrum", "run", "--", Programs.compile(LabNode.of(lab, "n1"), "directed"));
        lab.fulcrum("n1", "migrate", program.inputReader().readLine(), "n2").requireSuccess();
        program.getOutputStream().close();
        assertEquals("1000 signals arrived", program.inputReader().readLine());
        assertEquals(0, program.waitFor());
    }
}
