package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests signals that the threads of a guest send to each other, and the end of its first thread. */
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

    @Test
    void signalEndsAWaitWithAMaskThatBeginsAtTheSameMoment() throws IOException, InterruptedException {
        Process program =
                lab.startCommand("n1", "fulcrum", "run", "--", Programs.compile(LabNode.of(lab, "n1"), "masked"));
        lab.fulcrum("n1", "migrate", program.inputReader().readLine(), "n2").requireSuccess();
        program.getOutputStream().close();
        assertEquals("40 waits ended with the signal", program.inputReader().readLine());
        assertEquals(0, program.waitFor());
    }

    @Test
    void programContinuesAfterItsFirstThreadHasEnded() throws IOException, InterruptedException {
        String script = """
                import ctypes, os, sys, threading
                libc, first = ctypes.CDLL(None), ctypes.c_ulong(threading.get_ident())
                def outlive():
                    libc.pthread_join(first, None)
                    print("alone", flush=True)
                    os._exit(7)
                threading.Thread(target=outlive).start()
                print(os.getpid(), flush=True)
                sys.stdin.read()
                libc.syscall(60, 0)
                """;
        Process program = lab.startCommand("n1", "fulcrum", "run", "--", "/usr/bin/python3", "-c", script);
        lab.fulcrum("n1", "migrate", program.inputReader().readLine(), "n2").requireSuccess();
        program.getOutputStream().close();
        assertEquals("alone", program.inputReader().readLine());
        assertEquals(7, program.waitFor());
    }
}
