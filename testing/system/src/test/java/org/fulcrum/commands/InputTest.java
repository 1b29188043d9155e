package org.fulcrum.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.NodeRuntime;
import org.fulcrum.lab.SharedLab;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests commands with the arguments, locales and outputs of real administrators. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.cli")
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

    @ParameterizedTest
    @ValueSource(strings = {"fulcrum run --help", "fulcrum mpirun --settings", "fulcrum-self --version"})
    void lostOutputOfANativeCommandIsAnError(String command) {
        Lab.CommandResult full = run(command + " >/dev/full");
        assertTrue(full.status() == 74 && full.errors().contains("No space left"), full.errors());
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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "printf '\\xef\\xbb\\xbfn1 slots=1\\r\\nn2 slots=1\\r\\n'",
                "printf 'n1 slots=1\\rn2 slots=1' | iconv -t UTF-16"
            })
    void hostFileOfAnyEditorIsRead(String writer) {
        assertEquals(
                "n1\nn2\n",
                run(writer + " >hosts; fulcrum mpirun --allow-run-as-root --hostfile hosts -n 2 hostname | sort")
                        .requireSuccess());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ulimit -v 600000", "ulimit -d 150000", "rmdir $PWD", "export LC_ALL=xx_XX.UTF-8"})
    void commandWorksUnderCronAndOnLoginNodes(String setup) {
        String script = "link=/tmp/$'L\\xc3\\xbcfter'$$; ln -s /run/fulcrum $link; " + setup
                + "; fulcrum nodes n2 -o name= --socket $link/fulcrum.sock";
        assertEquals("n2\n", run(script).requireSuccess());
    }

    @Test
    void limitThatIsTooLowIsNamed() {
        Lab.CommandResult result = run("ulimit -v 100000; fulcrum nodes");
        assertTrue(
                result.status() == 78 && result.errors().matches("fulcrum: `ulimit -v` allows 97 MiB.*\n"),
                result.errors());
    }
}
