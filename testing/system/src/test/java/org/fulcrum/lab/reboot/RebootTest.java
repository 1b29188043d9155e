package org.fulcrum.lab.reboot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.fulcrum.lab.Lab;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** Reboots the nodes of a lab without Slurm. The lab's {@code reboot.command} cuts the power, and boots. */
@Tag("lab")
@Tag("runtime.reboot")
@Timeout(value = 400, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RebootTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Lab lab = Lab.upWithArguments("t-reboot", "--nodes", "2");

    @AfterAll
    void down() {
        lab.close();
    }

    private Lab.CommandResult on(String node, String script) {
        return lab.exec(node, TIMEOUT, "sh", "-c", script);
    }

    /** Replaces the keys of the reboot in a node's configuration. */
    private void configure(String node, String lines) {
        String file = lab.stateDirectory() + "/" + node + "/node.properties";
        on(node, "sed -i /^reboot/d " + file + "; printf '" + lines + "\\n' >>" + file + "; fulcrum reload")
                .requireSuccess();
    }

    private String usualCommand() {
        return "reboot.command=" + lab.stateDirectory() + "/bin/lab-reboot\\n";
    }

    private static void assertStops(String cause, Lab.CommandResult result) {
        assertEquals(1, result.status(), result::text);
        assertTrue((result.text() + result.errors()).contains(cause), result.text() + result.errors());
    }

    @Test
    @Order(1)
    void jobOutlivesTheRebootOfTheNodeThatTookTheOrder() throws IOException {
        Path directory = Files.createDirectory(lab.stateDirectory().resolve("job"));
        on(
                        "n1",
                        "cd " + directory
                                + "; setsid -f fulcrum run -- sh -c 'echo kept >/tmp/note; echo begins; until [ -e go ]; do sleep 0.1; done; cat /tmp/note; hostname'"
                                + " </dev/null >out 2>&1; until [ -s out ]; do sleep 0.1; done")
                .requireSuccess();
        String boot = lab.bootOf("n1");
        assertStops("may reboot nodes", on("n1", "setpriv --reuid=nobody fulcrum reboot n1"));
        on("n1", "fulcrum reboot n1 --reason kernel").requireSuccess();
        assertTrue(on("n2", "fulcrum reboot --status --wait").requireSuccess().contains("done, 1 of 1 nodes done"));
        assertNotEquals(boot, lab.bootOf("n1"));
        Files.writeString(directory.resolve("go"), "");
        on("n2", "fulcrum wait --user root").requireSuccess();
        assertEquals("begins\nkept\nn2\n", Files.readString(directory.resolve("out")));
        String seen = on("n2", "fulcrum nodes; fulcrum events").requireSuccess();
        assertFalse(Pattern.compile("dead|died|drained since").matcher(seen).find(), seen);
        String ofReboot = on("n2", "fulcrum events --kind reboot").requireSuccess();
        assertTrue(ofReboot.contains("reboot: kernel"), seen);
    }

    @SecondTier
    @Test
    void failedCheckLeavesTheNodeClosedAndStopsTheReboot() {
        configure("n2", usualCommand() + "reboot.check=echo no disk; exit 3");
        String boot = lab.bootOf("n1");
        Lab.CommandResult result = on("n1", "fulcrum reboot n2,n1 --wait");
        assertStops("reboot.check has ended with status 3: no disk", result);
        assertTrue(result.text().contains("skipped"), result::text);
        assertEquals(boot, lab.bootOf("n1"));
        assertTrue(on("n1", "fulcrum nodes").text().contains("n2 is drained"));
        on("n1", "fulcrum undrain n2").requireSuccess();
    }

    @SecondTier
    @Test
    void nodeReturnsToTheClusterIfItsCommandFails() {
        configure("n2", "reboot.command=exit 7");
        assertStops("reboot.command has ended with status 7", on("n1", "fulcrum reboot n2 --wait"));
        on("n1", "fulcrum undrain n2").requireSuccess();
        configure("n2", "");
        assertStops("n2 has no reboot.command", on("n1", "fulcrum reboot n2"));
        assertStops("n9 is no node", on("n1", "fulcrum reboot n9 --plan"));
    }

    @SecondTier
    @Test
    void cancellationLetsThePresentNodeFinish() {
        configure("n2", usualCommand());
        String boot = lab.bootOf("n1");
        on(
                        "n1",
                        "fulcrum cordon n2 --reason fan; fulcrum reboot n2,n1; until fulcrum reboot --status | grep -q rebooting; do sleep 0.2; done")
                .requireSuccess();
        assertStops("has not ended", on("n1", "fulcrum reboot n1"));
        assertTrue(
                on("n1", "fulcrum reboot --cancel --wait").requireSuccess().contains("cancelled, 1 of 2 nodes done"));
        assertEquals(boot, lab.bootOf("n1"));
        assertTrue(on("n1", "fulcrum nodes").text().contains(": fan"));
        on("n1", "fulcrum undrain n2").requireSuccess();
    }
}
