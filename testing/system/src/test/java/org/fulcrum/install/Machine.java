package org.fulcrum.install;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;
import org.fulcrum.lab.Waits;

/** A node of a lab that was started with {@code --debian}. Commands run as root in {@code /root}. */
record Machine(Lab lab, String name) {
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Starts a lab of clean Debian systems. */
    static Lab startLab(String name, int machines) {
        DebianRoot.path(); // can take longer than the start of a lab may
        return Lab.upWithArguments(name, "--debian", "--nodes", String.valueOf(machines));
    }

    /** Runs a script for bash, which ends at its first failure. Answers one question of apt with yes. */
    Lab.CommandResult attempt(String script) {
        return lab.exec(name, TIMEOUT, "bash", "-eo", "pipefail", "-c", "exec <<<y\n" + script);
    }

    /** Runs a script and returns its output. If the script fails, the error contains the node's latest log entries. */
    String run(String script) {
        Lab.CommandResult result = attempt(script);
        assertEquals(
                0,
                result.status(),
                () -> name + ": " + script + "\n" + result.text() + result.errors()
                        + attempt("journalctl -u fulcrum -n 30").text());
        return result.text().strip();
    }

    LabNode node() {
        return LabNode.of(lab, name);
    }

    /** Copies a file to {@code /root}. */
    void upload(Path file) throws IOException {
        Files.copy(file, node().file("/root/" + file.getFileName()));
    }

    /** Installs packages with their dependencies from Debian. Only the download uses the network of this machine. */
    void installWithDownloads(String packages) {
        String install = "DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends " + packages;
        String download = "cd /root && apt-get -o Acquire::Languages=none update && " + install + " --download-only";
        Checkout.run("nsenter", "--target", initPid(), "--mount", "--pid", "env", "-u", "TMPDIR", "sh", "-c", download);
        run(install);
    }

    /** Shuts the machine down through its systemd, and waits until all its processes have ended. */
    void powerOff() {
        shutDown("poweroff");
    }

    /** Like {@link #powerOff}, with a verb of systemctl. A machine of a lab stays off even after {@code reboot}. */
    void shutDown(String verb) {
        ProcessHandle init = ProcessHandle.of(LabNode.initPid(lab, name)).orElseThrow();
        // The shutdown may kill the command, so its status means nothing.
        Lab.CommandResult order = attempt("systemctl " + verb);
        Waits.until(name + " is off", Duration.ofMinutes(1), () -> !init.isAlive(), order::errors);
    }

    /** Returns the pid of the machine's systemd, as seen from outside. */
    String initPid() {
        return String.valueOf(LabNode.initPid(lab, name));
    }

    /** Waits until the nodes of all machines see each other. */
    static void awaitCluster(List<Machine> machines) {
        for (Machine from : machines) {
            for (Machine to : machines) {
                Waits.until(
                        from.name() + " sees " + to.name(),
                        Duration.ofMinutes(2),
                        () -> from.node().sees(to.name()));
            }
        }
    }
}
