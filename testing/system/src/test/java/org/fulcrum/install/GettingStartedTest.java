package org.fulcrum.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.Waits;
import org.fulcrum.manual.Instructions;
import org.fulcrum.manual.Instructions.Step;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three clean Debian systems with systemd and without access to a mirror follow docs/administrators/getting-started.md
 * and docs/administrators/installation.md.
 */
@SecondTier
@Tag("lab")
@Tag("packaging.package")
@Tag("packaging.service")
@Tag("runtime.cli.join")
class GettingStartedTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String RUNTIME_PID = "systemctl show --value -p MainPID fulcrum";

    private final Instructions page = new Instructions("administrators/getting-started.md");
    private final Instructions upgradePage = new Instructions("administrators/installation.md");
    private final Lab lab = Machine.startLab("getting-started", 3);
    private final Machine n1 = new Machine(lab, "n1");
    private final Machine n2 = new Machine(lab, "n2");
    private final Machine n3 = new Machine(lab, "n3");
    private final List<Machine> machines = new ArrayList<>(List.of(n1, n2, n3));
    private final List<String> printed = new CopyOnWriteArrayList<>();
    private int pid;

    GettingStartedTest() throws IOException {}

    @AfterEach
    void endLab() {
        lab.close();
    }

    @Test
    void programSurvivesMoveUpgradeAndRemovalAndAJobOutlivesItsNode(@TempDir Path work) throws IOException {
        install();
        formCluster();
        startProgram();
        page.follow("Move the program", this::run);
        assertCountsOn("n2");
        upgrade(newerPackage(work));
        stopHostWithoutItsFiles();
        letAJobOutliveItsNode();
        remove();
        assertEquals(List.of(), page.remaining());
        assertEquals(List.of(), upgradePage.remaining());
    }

    private void install() throws IOException {
        // Maven is already running, so Packages does only the part of this command that follows the build.
        assertEquals("./fulcrum package", page.next("Build the packages").commands());
        for (Machine machine : machines) {
            machine.upload(Packages.deb("fulcrum-node"));
        }
        page.follow("Install", this::run);
        assertEquals("0", n1.run(RUNTIME_PID));
    }

    private void formCluster() {
        String key = n1.run("""
                ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519
                echo 'StrictHostKeyChecking accept-new' >.ssh/config
                cat .ssh/id_ed25519.pub""");
        machines.forEach(machine -> machine.run("mkdir -p .ssh; echo '" + key + "' >.ssh/authorized_keys"));
        page.follow("Form the cluster", this::run);
        Machine.awaitCluster(machines);
        assertEquals("enabled", n1.run("systemctl is-enabled fulcrum"));
        page.follow("Check the cluster", this::run);
    }

    private void startProgram() {
        Step step = page.next("Start a program");
        Process terminal = lab.startCommand(step.place(), "bash", "-c", step.commands());
        Thread.ofPlatform().daemon().start(() -> terminal.inputReader().lines().forEach(printed::add));
        Waits.until(
                "the program is listed", TIMEOUT, () -> !n1.node().processes().isEmpty());
        pid = n1.node().processes().getFirst().get("pid").getAsInt();
        page.replace("4711", String.valueOf(pid));
        assertCountsOn("n1");
    }

    /** Returns a package with the same files and a higher version. dpkg replaces each file nevertheless. */
    private static Path newerPackage(Path work) {
        Path newer = work.resolve("fulcrum-node_newer_amd64.deb");
        String tree = work.resolve("tree").toString();
        Checkout.run("dpkg-deb", "--raw-extract", Packages.deb("fulcrum-node").toString(), tree);
        Checkout.run("sed", "-i", "/^Version:/s/$/.1/", tree + "/DEBIAN/control");
        Checkout.run("dpkg-deb", "-Znone", "--build", tree, newer.toString());
        return newer;
    }

    private void upgrade(Path newer) throws IOException {
        Step step = upgradePage.next("Upgrade");
        for (Machine machine : machinesOf(step)) {
            String oldRuntime = machine.run(RUNTIME_PID);
            machine.run("rm fulcrum-node_*.deb");
            machine.upload(newer);
            machine.run(step.commands());
            machine.run("systemctl is-active fulcrum");
            assertNotEquals(oldRuntime, machine.run(RUNTIME_PID));
            assertStoppedCleanly(machine);
            Machine.awaitCluster(machines);
            if (machine.equals(n1)) {
                assertCountsOn("n2");
            }
        }
        assertCounts();
    }

    /**
     * In a real upgrade, the new jar and the new Java do not fit the old JVM. So the JVM must stop without its files.
     */
    private void stopHostWithoutItsFiles() {
        n1.run("fulcrum migrate " + pid + " n2");
        n2.run("mv /usr/lib/fulcrum{,.away}; systemctl stop fulcrum; mv /usr/lib/fulcrum{.away,}");
        assertStoppedCleanly(n2);
        assertCounts();
    }

    private void letAJobOutliveItsNode() {
        n2.run("systemctl start fulcrum");
        Machine.awaitCluster(machines);
        n1.run("fulcrum migrate " + pid + " n2; fulcrum cordon n1"); // so the job goes to n2, as in the page
        machines.forEach(machine -> machine.run("useradd --uid 2000 ann; install -d -o ann /srv/ann"));
        page.follow("Let a job outlive its node", step -> {
            if (!step.commands().equals("poweroff")) {
                return run(step);
            }
            n3.powerOff();
            machines.remove(n3);
            return "";
        });
        // These directories cannot return to n3, and belong to the user.
        n2.run("rm -r {/tmp,/var/tmp,/dev/shm}/fulcrum-job-*");
    }

    private void remove() {
        assertCountsOn("n2");
        upgradePage.follow("Remove Fulcrum", this::run);
        assertCounts();
        for (Machine machine : machines) {
            assertStoppedCleanly(machine);
            assertEquals("", machine.attempt("pgrep -l 'java|fulcrum'").text());
            machine.run("test ! -e /usr/lib/fulcrum; ls /etc/fulcrum/{cluster.key,node.properties}");
        }
        upgradePage.follow("Purge", this::run);
        for (Machine machine : machines) {
            assertEquals("", machine.run("find /etc /usr /var /run /tmp /dev/shm -iname '*fulcrum*'"));
        }
    }

    /** Returns the output of the last machine. The user of the page works in the shared directory. */
    private String run(Step step) {
        String script = step.isOfRoot()
                ? step.commands()
                : "cd /srv/ann; setpriv --reuid=ann --regid=ann --clear-groups setsid -w bash -ec '"
                        + step.commands().replace("'", "'\\''") + "'";
        String output = "";
        for (Machine machine : machinesOf(step)) {
            output = machine.run("exec 2>&1\n" + script);
        }
        return output;
    }

    private List<Machine> machinesOf(Step step) {
        List<Machine> named = machines.stream()
                .filter(machine -> Set.of("each machine", machine.name()).contains(step.place()))
                .toList();
        assertFalse(named.isEmpty(), "unknown place: " + step);
        return named;
    }

    private static void assertStoppedCleanly(Machine machine) {
        String log = machine.run("journalctl --sync; journalctl -u fulcrum");
        assertTrue(log.contains("Deactivated successfully"), log);
        assertFalse(
                Pattern.compile("Failed with result|Exception in thread|java\\.lang\\.\\w+Error")
                        .matcher(log)
                        .find(),
                log);
    }

    private String host() {
        return n1.node()
                .process("n1", pid)
                .map(process -> process.get("node").getAsString())
                .orElse("no node");
    }

    private void assertCountsOn(String node) {
        assertCounts();
        Waits.until("the program is on " + node, TIMEOUT, () -> host().equals(node), this::host);
    }

    /** Asserts that the program prints further numbers, and that it has neither skipped nor repeated a number. */
    private void assertCounts() {
        int count = printed.size() + 2;
        Waits.until("the program counts", TIMEOUT, () -> printed.size() >= count, () -> n1.run("journalctl -n 40"));
        assertEquals(
                IntStream.range(0, count).mapToObj(String::valueOf).toList(),
                printed.stream().limit(count).toList());
    }
}
