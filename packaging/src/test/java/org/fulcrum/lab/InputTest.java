package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests commands with the arguments, locales and outputs of real administrators. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InputTest {
    private final Lab lab;

    InputTest(Lab lab) {
        this.lab = lab;
    }

    private Lab.CommandResult run(String script) {
        return lab.exec("n3", "bash", "-c", "cd $(mktemp -d); " + script);
    }

    @Test
    void lostOutputIsAnError() {
        Lab.CommandResult full = run("fulcrum nodes >/dev/full");
        Lab.CommandResult closed = run("exec 3> >(true); wait $!; fulcrum nodes >&3");

        assertEquals(
                List.of(74, true, 74, ""),
                List.of(full.status(), full.errors().contains("cannot write"), closed.status(), closed.errors()));
    }

    @Test
    void argumentIsTakenAsTyped() {
        Lab.CommandResult result =
                run("echo secret >ops; fulcrum events --node @ops; LC_ALL=C fulcrum events --node $'L\\xc3\\xbcfter'");

        assertTrue(
                result.errors().contains("is called @ops") && result.errors().contains("is called Lüfter"),
                result.errors());
    }

    @Test
    void joinRefusesTheStreamPort() {
        Path config = new NodeRuntime(lab, "n3").configFile();

        Lab.CommandResult result = run(
                "grep ^cluster.[nk] " + config + " >own; echo node.name=n7 >>own; fulcrum join n1:7801 --config own");

        assertTrue(result.status() != 0 && result.errors().contains("use port 7800"), result.errors());
    }

    @Test
    void hostFileWithAByteOrderMarkIsRefused() {
        Lab.CommandResult result =
                run("printf '\\xef\\xbb\\xbfn1\\nn2\\n' >hosts; fulcrum mpirun --hostfile hosts -n 2 hostname");

        assertTrue(
                result.status() == 2 && result.errors().contains("hosts:1: the file begins with a byte order mark"),
                result.errors());
    }
}
