package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Causes real faults, and runs {@code fulcrum doctor} on n2. */
@Tag("lab")
@Tag("runtime.cli.doctor")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DoctorTest {
    private final Lab lab = Lab.upWithArguments(
            "t-doctor", "--nodes", "2", "--memory", "900", "--config", "n1: warm.up=no", "--config", "n2: warm.up=no");

    @AfterAll
    void down() {
        lab.close();
    }

    private void shell(String node, String script) {
        lab.exec(node, "sh", "-ec", script).requireSuccess();
    }

    /**
     * Returns one line per result. {@code prefix} is shell code in front of the command; {@code settings} extend the
     * configuration.
     */
    private String doctor(String prefix, String... settings) throws IOException {
        Path file = LabNode.of(lab, "n2").file("/tmp/config");
        Files.deleteIfExists(file);
        Files.writeString(
                file,
                Files.readString(lab.stateDirectory().resolve("n2/node.properties")) + String.join("\n", settings));
        Lab.CommandResult result = lab.exec(
                "n2", "unshare", "--mount", "sh", "-ec", prefix + " fulcrum doctor --json --config /tmp/config");
        assertTrue(result.text().startsWith("["), result.text() + result.errors());
        StringBuilder lines = new StringBuilder();
        for (JsonElement element : JsonParser.parseString(result.text()).getAsJsonArray()) {
            Function<String, String> field =
                    name -> element.getAsJsonObject().get(name).getAsString();
            assertEquals(field.apply("level").equals("ok"), field.apply("fix").isEmpty(), element::toString);
            lines.append("\n%s %s: %s".formatted(field.apply("level"), field.apply("check"), field.apply("text")));
        }
        assertEquals(lines.indexOf("\nerror ") < 0 ? 0 : 1, result.status(), lines::toString);
        return lines.toString();
    }

    private static void assertReports(String report, String... patterns) {
        for (String pattern : patterns) {
            assertTrue(Pattern.compile("\n" + pattern).matcher(report).find(), pattern + " is missing in" + report);
        }
    }

    /** The limit applies only within a user namespace that has all ids of the node. */
    @Test
    void nodeWithoutNetworkNamespacesOnlyLacksGuests() throws IOException {
        String report = doctor("""
            limited() {
              unshare --user sh -c 'until [ $(id -g) = 0 ]; do sleep 0.05; done; exec sh -c "$0" - "$@"' \\
                'echo 0 >/proc/sys/user/max_net_namespaces && exec "$@"' "$@" &
              until [ "$(readlink /proc/$!/ns/user)" != "$(readlink /proc/$$/ns/user)" ]; do sleep 0.05; done
              for map in uid_map gid_map; do echo 0 0 4294967295 >/proc/$!/$map; done
              wait $!
            }
            limited""");
        assertReports(report, "ok kernel: namespaces", "warning kernel: network-namespaces");
    }

    @Test
    void healthyClusterHasNoErrors() throws IOException {
        String report = doctor("");
        assertFalse(report.contains("\nerror"), report);
        assertReports(
                report,
                "ok node",
                "ok ports: n1 reaches",
                "ok ports: this machine reaches n1",
                "ok release: all known nodes run release",
                "ok clock",
                "ok job-network",
                "ok users",
                "ok key: n1",
                "ok memory: each guest",
                "note memory: .* of 900 MiB");
    }

    @SecondTier
    @Test
    void wrongClockAndUserNumbersAreFound() throws IOException {
        String addUsers =
                "(cat /etc/passwd; printf '%%s:100::/:\\n' %s) >/tmp/passwd; mount --bind /tmp/passwd /etc/passwd;";
        shell("n1", addUsers.formatted("t-ann:x:41001 t-bob:x:41003"));
        try {
            assertReports(
                    doctor(addUsers.formatted("t-ann:x:41002 t-eve:x:41003")
                            + " FAKETIME_FORCE_MONOTONIC_FIX=0 faketime -m --exclude-monotonic -f +650s"),
                    "warning clock: the clock of n1 is 6.. s behind",
                    "warning users: .*t-ann is 41001 there, but t-ann is 41002 here; t-bob is 41003 there, but t-eve is");
        } finally {
            shell("n1", "umount /etc/passwd");
        }
    }

    @SecondTier
    @Test
    void firewallsAreFoundInBothDirectionsWhileTheNodeIsStopped() throws IOException {
        NodeRuntime runtime = new NodeRuntime(lab, "n2");
        runtime.terminate();
        runtime.awaitEnd();
        shell("n1", "ip rule add priority 9 ipproto tcp dport 7801 blackhole");
        shell("n2", "ip rule add priority 9 ipproto tcp dport 7800 blackhole");
        try {
            assertReports(
                    doctor(""),
                    "error node",
                    "error ports: n1 cannot reach the ports .7801. of",
                    "error ports: this machine cannot reach port 7800");
        } finally {
            shell("n1", "ip rule delete priority 9");
            shell("n2", "ip rule delete priority 9");
            runtime.start("n1");
        }
    }

    @SecondTier
    @Test
    void wrongKeysAndMissingMetricsAreFound() throws IOException {
        assertReports(
                doctor("fulcrum key new --key /tmp/key >&2;", "cluster.key=/tmp/key", "metrics.port=7803"),
                "warning ports: no metrics",
                "error key: .*another CA");
        assertReports(
                doctor("chmod 666 /tmp/key /tmp/config;", "cluster.key=/tmp/key"),
                "error key: .*chmod 0400",
                "warning permissions: every user");
    }

    @SecondTier
    @Test
    void faultsOfTheMachineAreFound() throws IOException {
        assertReports(
                doctor(
                        "mkdir /tmp/ro; mount -r -t tmpfs none /tmp/ro; mount -t tmpfs none /sys/fs/cgroup; ulimit -d 67108864; setpriv --bounding-set -sys_ptrace",
                        "run.directory=/tmp/ro"),
                "error permissions: run.directory",
                "error permissions: .*lacks CAP_SYS_PTRACE",
                "error ports: cluster.port 7800",
                "warning memory: guests run without",
                "warning memory: .*65536 MiB");
        assertReports(
                doctor("unshare -r sh -c 'echo 0 >/proc/sys/user/max_user_namespaces; exec \"$@\"' -"),
                "error kernel: namespaces",
                "error permissions: user.max_user_namespaces");
    }

    @SecondTier
    @Test
    void wrongConfigurationDoesNotStopOtherChecks() throws IOException {
        assertReports(doctor("", "metrics.port=many"), "error config: .*metrics.port", "ok permissions");
    }

    @SecondTier
    @Test
    void missingPrerequisitesOfJobNetworksAreFound() throws IOException {
        String hidePasta = "[ ! -e /usr/bin/pasta ] || mount --bind /etc/passwd /usr/bin/pasta;";
        assertReports(
                doctor(hidePasta, "bind.address=127.0.0.1"),
                "note job-network: without pasta",
                "note job-network: .*set bind.address");
        assertReports(doctor(hidePasta, "slurm.movable=batch"), "warning job-network: without pasta");
        assertReports(
                doctor("setpriv --bounding-set -net_admin", "run.directory=/tmp/no-node"),
                "note job-network: .*lacks CAP_NET_ADMIN");
        String setFirstUserPort = "echo %d >/proc/sys/net/ipv4/ip_unprivileged_port_start";
        shell("n2", setFirstUserPort.formatted(80));
        try {
            assertReports(doctor(""), "note job-network: .*ip_unprivileged_port_start");
        } finally {
            shell("n2", setFirstUserPort.formatted(1_024));
        }
    }
}
