package org.fulcrum.runtime.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PastCluster;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.api.connection.Connection;
import org.fulcrum.runtime.api.connection.ConnectionSettings;
import org.fulcrum.runtime.api.connection.Connector;
import org.fulcrum.runtime.api.connection.ConsoleKey;
import org.fulcrum.runtime.api.job.JobKey;
import org.fulcrum.runtime.api.operator.Operator;
import org.fulcrum.runtime.api.reboot.RebootOrder;
import org.fulcrum.runtime.api.reboot.RebootProgress;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.JobOrder;
import org.fulcrum.runtime.move.process.ProcessStatus;
import org.fulcrum.runtime.node.ssh.SshConnection;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.testing.Await;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Consoles with the certificates of {@code fulcrum key person} send every order to real members. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class ConsoleRolesTest {
    private static final String TABLE = """
            order           viewer    owner     operator  admin
            explain-own     not-root  ok        ok        ok
            explain-other   not-root  not-yours ok        ok
            explain-root    not-root  not-yours not-yours ok
            migrate-own     not-root  ok        ok        ok
            migrate-other   not-root  not-yours ok        ok
            migrate-root    not-root  not-yours not-yours ok
            class-own       not-root  ok        ok        ok
            class-other     not-root  not-yours ok        ok
            class-root      not-root  not-yours not-yours ok
            plan            not-root  not-root  ok        ok
            cordon          not-root  not-root  ok        ok
            drain           not-root  not-root  ok        ok
            open            not-root  not-root  ok        ok
            policy          not-root  not-root  not-root  ok
            site            not-root  not-root  not-root  ok
            """;
    private static final Map<String, Integer> OWNERS = Map.of("own", 65534, "other", 4242, "root", 0);

    private final Path directory;

    @AutoClose
    private final SmallCluster cluster;

    ConsoleRolesTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        cluster = new SmallCluster(directory).start("n1").start("n2");
        cluster.engine("n1").movesMayEnd.complete(null);
        OWNERS.forEach((whose, uid) -> cluster.engine("n1")
                .homes
                .add(new ProcessStatus(
                        process(whose),
                        uid,
                        "n1",
                        Residency.AT_HOME,
                        0,
                        0,
                        0,
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        ProcessTerms.DEFAULT,
                        "job --of " + whose)));
        cluster.awaitAllSeeEachOther("n1", "n2");
    }

    /** The pids are above the limit of Linux, so the node measures no real process. */
    private static ProcessKey process(String whose) {
        return new ProcessKey("n1", 5_000_000 + OWNERS.getOrDefault(whose, 1));
    }

    private Connection join(String name, Role role) throws Exception {
        Path file = directory.resolve(name + "-" + role.word() + ".pem");
        SmallCluster.Said issued = cluster.verb(
                "n1",
                "key",
                "person",
                name,
                "--role",
                role.word(),
                "--key",
                cluster.keyFile().toString(),
                "--out",
                file.toString());
        assertEquals(0, issued.status(), issued::err);
        Connection console = Connector.find()
                .connect(ConnectionSettings.of(
                                name + "-" + role.word(),
                                "test",
                                cluster.consoleSettings().seeds())
                        .withKey(new ConsoleKey.Person(file)));
        Await.until(
                "the console knows both nodes",
                () -> console.snapshot().node("n2").isPresent()
                        && console.snapshot().processes().size() == 3);
        return console;
    }

    private static String send(Operator console, String order) throws InterruptedException {
        String[] words = order.split("-");
        CompletableFuture<?> answer = switch (words[0]) {
            case "explain" -> console.explain(process(words[1]), new Destination.Node("n2"));
            case "migrate" -> console.move(process(words[1]), new Destination.Home());
            case "class" -> console.changeTerms(process(words[1]), ProcessTerms.Change.NOT_AUTOMATIC);
            case "signal" ->
                console.jobs().send(new JobOrder<>(new JobKey("j-none", "n2", 0), true, new JobAction.Signal(0)));
            case "plan" -> console.drainPlan("n2");
            case "dismiss" -> console.dismissLoss("n2");
            case "policy" -> console.changePolicy(Map.of("aggressiveness", "2"));
            case "site" -> console.orderSite("all", SiteOrder.ATTACH);
            default -> console.orderNode("n2", NodeAvailability.Order.valueOf(order.toUpperCase(Locale.ROOT)), "");
        };
        try {
            answer.get();
            return "ok";
        } catch (ExecutionException failed) {
            return assertInstanceOf(OperatorException.class, failed.getCause()).code();
        }
    }

    @ParameterizedTest
    @CsvSource({"VIEWER,1,job", "OWNER,2,job", "OPERATOR,3,job --of other", "ADMIN,4,job --of other"})
    void roleDecidesEachOrderAndWhichArgumentsArrive(Role role, int column, String commandOfOther) throws Exception {
        try (Connection console = join("nobody", role)) {
            for (String line : TABLE.lines().skip(1).toList()) {
                String[] cells = line.split(" +");
                assertEquals(cells[column], send(console, cells[0]), cells[0]);
            }
            Await.until("own arguments arrive", () -> command(console, "own").equals("job --of own"));
            assertEquals(commandOfOther, command(console, "other"));
            assertEquals(role.includes(Role.OWNER) ? "unknown-job" : "not-root", send(console, "signal"));
            assertEquals(role.includes(Role.OPERATOR) ? "unknown-loss" : "not-root", send(console, "dismiss"));
            assertEquals(commandOfOther, storedCommand(console, "other"));
        }
    }

    /** Waits until the history has a process, and returns its command. */
    private static String storedCommand(Operator console, String whose) {
        Supplier<Optional<String>> stored = () -> console.archive()
                .pastAt(Instant.now())
                .thenApply(PastCluster::snapshot)
                .handle((snapshot, none) -> none == null
                        ? snapshot.process(process(whose)).map(ProcessSnapshot::command)
                        : Optional.<String>empty())
                .join();
        Await.until("the history has the process", () -> stored.get().isPresent());
        return stored.get().orElseThrow();
    }

    private static String command(Operator console, String whose) {
        return console.snapshot().process(process(whose)).orElseThrow().command();
    }

    @Test
    void forbiddenPersonLosesAnOpenConnectionOnEveryNode() throws Exception {
        try (Connection console = join("eve", Role.ADMIN)) {
            assertEquals("ok", send(console, "plan"));
            assertEquals(
                    "forbidden: eve\n",
                    cluster.verb("n1", "key", "forbid", "eve").out());
            Await.until(
                    "n2 knows", () -> cluster.verb("n2", "key", "status").out().contains("forbidden: eve"));
            assertEquals("forbidden", send(console, "plan"));
            assertTrue(cluster.verb("n1", "key", "forbid", "n1").err().contains("cannot forbid itself"));
            assertEquals(
                    "forbidden: none\n",
                    cluster.verb("n2", "key", "allow", "eve").out());
            assertEquals("ok", send(console, "plan"));
        }
    }

    /** Debian's dropbear cannot forward Unix sockets, so a link stands in for ssh. */
    @Test
    void consoleAtTheLocalSocketSendsEveryOrder() throws Exception {
        Path ssh = Files.writeString(directory.resolve("ssh"), """
                #!/bin/sh
                while [ "$1" != -L ]; do shift; done
                [ "$4" = ann@login ] || { echo "$4: Permission denied" >&2; exit 255; }
                ln -s "${2#*:}" "${2%%:*}" && exec "$5"
                """);
        assertTrue(ssh.toFile().setExecutable(true));
        try (Connection console = SshConnection.open(ssh.toString(), "ann@login:" + cluster.socket("n1"))) {
            assertEquals("job --of other", command(console, "other"));
            for (String line : TABLE.lines().skip(1).toList()) {
                assertEquals("ok", send(console, line.split(" ")[0]), line);
            }
            assertEquals("unknown-process", send(console, "migrate-nothing"));
            assertEquals("unknown-job", send(console, "signal"));
            assertEquals(RebootProgress.NONE, console.reboots().latest().get());
            List<String> many = IntStream.range(0, RebootOrder.MAX_NODES)
                    .mapToObj(number -> "compute-node-" + number)
                    .toList();
            assertTrue(console.reboots()
                    .problems(new RebootOrder(many, 1, false, ""))
                    .get()
                    .toString()
                    .contains("compute-node-0"));
            assertEquals("unknown-loss", send(console, "dismiss"));
            assertEquals("job --of other", storedCommand(console, "other"));
            assertEquals(
                    "n1 has started",
                    console.archive()
                            .events(Instant.EPOCH)
                            .get()
                            .events()
                            .getFirst()
                            .detail());
            assertEquals(
                    console.archive().clusterSamples().get().getFirst().time(),
                    console.archive().nodeSamples("n1").get().getFirst().time());
            assertInstanceOf(
                    MoveResult.Refused.class,
                    console.move(process("own"), new Destination.Home()).get());
            Await.until(
                    "new snapshots arrive",
                    () -> console.snapshot().policy().changedBy().endsWith("@n1"));
        }
        assertEquals(
                "cannot log in at eve@login: eve@login: Permission denied",
                assertThrows(OperatorException.class, () -> SshConnection.open(ssh.toString(), "eve@login"))
                        .getMessage());
    }
}
