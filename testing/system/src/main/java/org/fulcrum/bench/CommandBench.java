package org.fulcrum.bench;

import java.util.ArrayList;
import java.util.List;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.lab.Checkout;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.LabNode;

/** Measures the commands of an installed package, from the start of the process to its end. */
final class CommandBench {
    private static final List<String> COMMANDS =
            List.of("--version", "--help", "nodes", "nodes --json", "ps", "top --once", "policy");
    private static final String PLAIN_JVM = "/usr/lib/fulcrum/java/bin/java -jar /usr/lib/fulcrum/fulcrum-runtime.jar ";
    private static final int ROUNDS = 11;

    private CommandBench() {}

    /** Builds the packages, installs a node in a lab of its own, and measures each command. */
    static List<Measurement> measure() {
        Checkout.run(Checkout.labScript(Checkout.product(), "debian-root.sh").toString());
        try (Lab lab = Lab.upWithArguments("bench-commands", "--debian", "--nodes", "1")) {
            runScript(
                    "package/build.sh",
                    System.getProperty("java.home"),
                    LabNode.of(lab, "n1").file("/root").toString());
            shell(lab, """
                    dpkg -i fulcrum-node_*.deb; fulcrum key new; fulcrum join n1
                    systemd-run fulcrum run -- sleep infinity
                    until journalctl -u fulcrum | grep -q warm-up; do sleep 1; done""");
            List<Measurement> rows = new ArrayList<>();
            for (String command : COMMANDS) {
                double[] installed = new double[ROUNDS];
                double[] plain = new double[ROUNDS];
                for (int i = 0; i < ROUNDS; i++) {
                    installed[i] = millis(lab, "fulcrum " + command);
                    plain[i] = millis(lab, PLAIN_JVM + command);
                }
                rows.add(Measurement.withBaseline(
                        "fulcrum " + command, "ms", installed, "java -jar without caches", plain));
            }
            return rows;
        }
    }

    private static double millis(Lab lab, String command) {
        return 1000 * Double.parseDouble(shell(lab, "TIMEFORMAT=%R; { time " + command + " &>/dev/null; } 2>&1"));
    }

    private static String shell(Lab lab, String script) {
        return lab.exec("n1", "bash", "-ec", script).requireSuccess();
    }

    private static void runScript(String script, String... arguments) {
        List<String> words = new ArrayList<>(List.of(arguments));
        words.addFirst(Checkout.product() + "/packaging/" + script);
        Checkout.run(words.toArray(String[]::new));
    }
}
