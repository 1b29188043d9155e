package org.fulcrum.install;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Lab.CommandResult;
import org.fulcrum.lab.Waits;

/** A virtual machine with Debian's kernel and systemd, in the network of a lab. It ends with the lab. */
final class VirtualMachine {
    /** Timeout of each step. The processor is emulated. */
    static final Duration TIMEOUT = Duration.ofMinutes(6);

    private final Lab lab;
    private final String address;

    /** Boots the machine, and waits until root can log in. */
    VirtualMachine(Lab lab) throws IOException {
        this.lab = lab;
        Path state = lab.stateDirectory();
        address = "10.77." + Files.readString(state.resolve("subnet")).strip() + ".200";
        String script = Checkout.own().resolve("testing/lab/vm.sh").toString();
        Checkout.run(script, "prepare");
        DebianRoot.path();
        Path log = state.resolve("vm.log");
        Process emulator = lab.startOutsideNodes(log, script, "debian", state.toString(), address);
        Waits.until(
                "the machine has booted",
                TIMEOUT,
                () -> !emulator.isAlive() || exec("true").status() == 0);
        assertTrue(emulator.isAlive(), Files.readString(log));
    }

    /** Starts a shell script as root. The returned process carries its input and output. */
    Process start(String script) {
        return lab.startCommand("n1", "sh", "-c", """
        exec ssh -F none -i "$0/vm/key" -o BatchMode=yes -o StrictHostKeyChecking=accept-new -o LogLevel=error \\
          -o UserKnownHostsFile="$0/vm/known_hosts" -o ConnectTimeout=60 "root@$1" "$2"
        """, lab.stateDirectory().toString(), address, script);
    }

    CommandResult exec(String script) {
        return Lab.awaitResult(start(script), TIMEOUT);
    }

    /** Returns the output of a script that must succeed. */
    String run(String script) {
        return exec("set -e; " + script).requireSuccess().strip();
    }

    void copy(Path file, String target) throws IOException {
        Process copying = start("install -Dm 600 /dev/stdin " + target);
        Files.copy(file, copying.getOutputStream());
        Lab.awaitResult(copying, TIMEOUT).requireSuccess();
    }
}
