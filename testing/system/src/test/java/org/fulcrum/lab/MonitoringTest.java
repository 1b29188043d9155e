package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Lets Debian's Prometheus watch real nodes, with the rules and the dashboard that the packages ship. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("lab")
@Tag("runtime.node.metrics")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MonitoringTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Path PACKAGING = Checkout.own().resolve("packaging");
    private static final Pattern OPEN_NODES = Pattern.compile("\nfulcrum_nodes\\{.*state=\"open\".*} 3");
    private static final String PROMTOOL = "/tmp/usr/bin/promtool";

    /** The port for the metrics of n3 is in use. */
    private final Lab lab = Lab.up(
            "t-metrics",
            3,
            Map.of("FULCRUM_LAB_WARM_UP", "no"),
            List.of("n1: metrics.port=7803", "n2: metrics.port=7803", "n3: metrics.port=7801"));

    private final LabNode home = LabNode.of(lab, "n1");

    /** Starts Prometheus once. Only unpacks the package, because installing it would start a server on this machine. */
    private void startPrometheus(Path download) throws IOException {
        if (Files.exists(home.file(PROMTOOL))) {
            return;
        }
        PreparedFiles.run(List.of(
                "sh",
                "-ec",
                """
        cd "$0"
        apt-get download prometheus || { apt-get update; apt-get download prometheus; }
        apt-get download promtool || true # a package of its own since Debian 13
        for file in *.deb; do dpkg -x "$file" .; done
        cp -r usr "$1/monitoring" "$2"
        """,
                download.toString(),
                PACKAGING.toString(),
                home.file("/tmp").toString()));
        Files.writeString(home.file("/tmp/prometheus.yml"), """
        global: {scrape_interval: 2s, evaluation_interval: 2s}
        rule_files: [monitoring/alerts.yml]
        scrape_configs: [{job_name: fulcrum, static_configs: [{targets: ['n1:7803', 'n2:7803']}]}]
        """);
        lab.startCommand(
                "n1",
                "sh",
                "-c",
                "cd /tmp; usr/bin/prometheus --config.file=prometheus.yml --storage.tsdb.path=data --web.listen-address=127.0.0.1:9090 >prometheus.log 2>&1");
        awaitSeries("sum(up) == 2");
    }

    @AfterAll
    void down() {
        lab.close();
    }

    private void awaitSeries(String query) {
        Supplier<Lab.CommandResult> result =
                () -> lab.exec("n1", PROMTOOL, "query", "instant", "http://127.0.0.1:9090", query);
        Waits.until(
                query,
                TIMEOUT,
                () -> result.get().text().contains("=>"),
                () -> result.get().errors() + page());
    }

    private String page() {
        return lab.exec(
                        "n1",
                        "bash",
                        "-c",
                        "exec 3<>/dev/tcp/n1/7803; printf 'GET /metrics HTTP/1.0\\r\\n\\r\\n' >&3; sed '1,/^\\r/d' <&3")
                .requireSuccess();
    }

    private ProgramRun startAway(String name) {
        ProgramRun run = new ProgramRun(lab, home, name, "$UNTIL | $START cat", ProgramRun.Start.RUN);
        int pid = run.pid(TIMEOUT);
        Waits.until(
                "cat reads",
                TIMEOUT,
                () -> lab.exec("n1", "cat", "/proc/" + pid + "/syscall").text().startsWith("0 0x0 "));
        JsonObject moved = home.migrate(pid, "n2");
        assertTrue(moved.get("ok").getAsBoolean(), moved::toString);
        return run;
    }

    @SecondTier
    @Test
    @Order(Integer.MAX_VALUE) // kills n2
    void movesAndLossesReachDashboardAndAlerts(@TempDir Path download) throws IOException {
        startPrometheus(download);
        Files.createDirectories(home.file(Programs.DIRECTORY));
        assertEquals(0, startAway("ends").finish().status());
        awaitSeries("sum(fulcrum_programs) == 0 and sum(fulcrum_forwarded_calls_total) > 0");
        startAway("drained");
        lab.fulcrum("n1", "cordon", "n3").requireSuccess();
        awaitSeries("fulcrum_nodes{state='cordoned'} == 1");
        awaitSeries("fulcrum_guests{instance='n2:7803'} == 1");
        awaitSeries("fulcrum_moves_total{result='moved',cause='order'} == 2");
        awaitSeries("0 < fulcrum_move_frozen_seconds_sum < fulcrum_move_duration_seconds_sum < 120");
        lab.fulcrum("n1", "drain", "n2", "--wait").requireSuccess();
        awaitSeries("fulcrum_moves_total{result='moved',cause='drain'} == 1");
        lab.fulcrum("n1", "undrain", "n2").requireSuccess();
        dashboardQueries().forEach(this::awaitSeries);
        awaitSeries("absent(ALERTS{alertstate='firing'})");

        lab.fulcrum("n1", "drain", "n2", "--jobs", "--wait").requireSuccess();
        lab.off("n2");
        awaitSeries("up{instance='n2:7803'} == 0 and on () fulcrum_node_off{node='n2'} == 1");
        awaitSeries("absent(ALERTS{alertname=~'FulcrumNode.*'})");
        lab.on("n2");
        lab.fulcrum("n2", "undrain", "n2").requireSuccess();
        awaitSeries("sum(up) == 2 and on () sum(fulcrum_node_off) == 0");

        startAway("lost");
        new NodeRuntime(lab, "n2").kill();
        awaitSeries("fulcrum_programs_lost_total == 1");
        awaitSeries("ALERTS{alertname='FulcrumProgramLost',alertstate='firing',instance='n1:7803'}");
        awaitSeries("ALERTS{alertname='FulcrumNodeDown',instance='n2:7803'}");
    }

    private static List<String> dashboardQueries() throws IOException {
        return JsonParser.parseString(Files.readString(PACKAGING.resolve("monitoring/dashboard.json")))
                .getAsJsonObject()
                .getAsJsonArray("panels")
                .asList()
                .stream()
                .flatMap(panel -> panel.getAsJsonObject().getAsJsonArray("targets").asList().stream())
                .map(target -> target.getAsJsonObject()
                        .get("expr")
                        .getAsString()
                        .replace("$instance", ".*")
                        .replaceAll("\\$__(rate_interval|range)", "10m"))
                .toList();
    }

    @SecondTier
    @Test
    void promtoolAcceptsMetricsAndRules(@TempDir Path download) throws IOException {
        startPrometheus(download);
        Files.writeString(home.file("/tmp/page"), page());
        lab.exec("n1", "sh", "-c", PROMTOOL + " check metrics </tmp/page").requireSuccess();
        lab.exec("n1", PROMTOOL, "check", "rules", "/tmp/monitoring/alerts.yml").requireSuccess();
        PreparedFiles.run(List.of(
                home.file(PROMTOOL).toString(),
                "test",
                "rules",
                Checkout.own()
                        .resolve("testing/system/src/test/resources/alerts-test.yml")
                        .toString()));
        Pattern.compile("fulcrum_\\w+(\\{.*?})?")
                .matcher(Files.readString(PACKAGING.resolve("monitoring/alerts.yml")))
                .results()
                .forEach(selector -> awaitSeries(selector.group()));
    }

    @Test
    void pageCountsTheOpenNodes() {
        Waits.until(
                "the page counts open nodes",
                TIMEOUT,
                () -> OPEN_NODES.matcher(page()).find(),
                this::page);
    }

    @Test
    void manualListsExactlyTheMetrics() throws IOException {
        Set<String> listed = Files.readAllLines(Checkout.own().resolve("docs/reference/metrics.md")).stream()
                .dropWhile(line -> !line.startsWith("| name"))
                .takeWhile(line -> !line.isEmpty())
                .flatMap(row ->
                        Pattern.compile("`(\\w+)`").matcher(row.split("\\|")[1]).results())
                .map(name -> name.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> served = Pattern.compile("# TYPE fulcrum_(\\w+)")
                .matcher(page())
                .results()
                .map(type -> type.group(1).replaceFirst("_max$", ""))
                .collect(Collectors.toCollection(TreeSet::new));
        assertEquals(served, listed);
    }

    @Test
    void nodeRunsIfThePortForMetricsIsInUse() {
        Waits.until(
                "n3 reports the port",
                TIMEOUT,
                () -> NodeRuntime.logLines(lab, "n3").toString().contains("cannot serve metrics"));
        new NodeRuntime(lab, "n3").awaitConnected("n1");
    }
}
