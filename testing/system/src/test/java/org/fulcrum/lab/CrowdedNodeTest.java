package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import org.fulcrum.runtime.member.socket.LocalServer;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests how a runtime and the programs of its node are kept from disturbing each other. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("native-btl.launcher")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SecondTier
class CrowdedNodeTest {
    private final Lab lab;

    CrowdedNodeTest(Lab lab) {
        this.lab = lab;
    }

    @Test
    void programStartsAsSoonAsTheNodeHasAFreeConnection() {
        String script = """
                import socket, subprocess, time
                callers = [socket.socket(socket.AF_UNIX) for _ in range(%d + 1)]
                for caller in callers: caller.connect("/run/fulcrum/fulcrum.sock")
                assert b"busy" in callers[-1].recv(1000)
                program = subprocess.Popen(["fulcrum", "run", "--", "echo", "started"])
                time.sleep(1)
                for caller in callers: caller.close()
                exit(program.wait())
                """.formatted(LocalServer.MAX_ROOT_CONNECTIONS);
        assertEquals(
                "started\n", lab.exec("n3", "/usr/bin/python3", "-c", script).requireSuccess());
    }

    /** A terminal sends Ctrl-C to the whole process group of the runtime. */
    @Test
    void guestHasNeitherThePriorityNorTheProcessGroupOfTheRuntime() throws IOException, InterruptedException {
        Process program = lab.startCommand("n1", "fulcrum", "run", "--", "dash", "-c", "echo $$; read line; exit 7");
        lab.fulcrum("n1", "migrate", program.inputReader().readLine(), "n2").requireSuccess();
        int own = Integer.parseInt(lab.exec("n2", "nice").requireSuccess().strip());
        boolean mayRaise = lab.exec("n2", "nice", "-n", "-10", "true").errors().isEmpty();
        assertEquals(own == 0 && mayRaise ? -10 : own, figure("java", "nice"));
        assertEquals(own, figure("dash", "nice"));
        assertNotEquals(figure("java", "pgid"), figure("dash", "pgid"));
        program.getOutputStream().close();
        assertEquals(7, program.waitFor());
    }

    private int figure(String command, String column) {
        return Integer.parseInt(lab.exec("n2", "ps", "-C", command, "-o", column + "=")
                .requireSuccess()
                .strip());
    }
}
