package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.security.ClusterKey;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests who may join a lab, and what its users may do. The users exist on every Debian: daemon (1) and bin (2) are
 * ordinary, sys (3) is an operator, and games (5) is an administrator. On n2 only, bin is an operator, and man (6) is
 * no viewer.
 */
@Tag("lab")
@Tag("runtime.security")
@Tag("runtime.cluster")
@Tag("runtime.member.access")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AccessTest {
    private static final String SITE = "t-access";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int OWNER = 1;
    private static final int OTHER = 2;
    private static final int OPERATOR = 3;
    private static final int ADMIN = 5;
    private static final int NO_VIEWER = 6;

    /** Sends one request as a user, without the start of a JVM. */
    private static final String CLIENT = """
            import os, socket, sys
            os.setuid(int(sys.argv[1]))
            node = socket.socket(socket.AF_UNIX)
            node.connect("/run/fulcrum/fulcrum.sock")
            node.sendall(sys.argv[2].encode() + b"\\n")
            print(next(line for line in node.makefile() if not line.startswith('{"progress"')))
            """;

    @AutoClose
    private final Lab lab = Lab.up(
            SITE,
            2,
            Map.of(),
            List.of(
                    "n1: people.admin=games",
                    "n1: people.operator=@sys",
                    "n2: people.admin=games",
                    "n2: people.operator=@sys, bin",
                    "n2: people.viewer=@daemon"));

    private final Map<String, String> pids = new HashMap<>();

    @BeforeAll
    void startPrograms() throws IOException {
        for (var program : Map.of("OWN", OWNER, "OTHER", OTHER, "ROOT", 0).entrySet()) {
            Process started = lab.startCommand(
                    "n1",
                    "setpriv",
                    "--reuid=" + program.getValue(),
                    "--regid=" + program.getValue(),
                    "--clear-groups",
                    "fulcrum",
                    "run",
                    "--",
                    "sh",
                    "-c",
                    "echo $$; exec sleep 900" + program.getValue());
            pids.put(program.getKey(), started.inputReader().readLine());
        }
        Waits.until(
                "n2 knows all programs",
                TIMEOUT,
                () -> commands("n2", 0).equals(List.of("sleep 9000", "sleep 9001", "sleep 9002")));
    }

    /** Sends {@code VERB FIELD=VALUE…}. OWN, OTHER and ROOT stand for the programs on n1. */
    private JsonObject ask(String node, int uid, String words) {
        JsonObject request = new JsonObject();
        for (String field : ("verb=" + words).split(" ")) {
            String[] pair = field.split("=");
            String value = (pair[0].equals("process") ? "n1:" : "") + pids.getOrDefault(pair[1], pair[1]);
            request.add(pair[0], value.startsWith("{") ? JsonParser.parseString(value) : new JsonPrimitive(value));
        }
        return JsonParser.parseString(
                        lab.exec(node, "/usr/bin/python3", "-S", "-c", CLIENT, String.valueOf(uid), request.toString())
                                .requireSuccess())
                .getAsJsonObject();
    }

    private String result(String node, int uid, String words) {
        JsonObject answer = ask(node, uid, words);
        return answer.has("code") ? answer.get("code").getAsString() : "ok";
    }

    private List<String> commands(String node, int uid) {
        return ask(node, uid, "snapshot").getAsJsonObject("snapshot").getAsJsonArray("processes").asList().stream()
                .map(process -> process.getAsJsonObject().get("command").getAsString())
                .sorted()
                .toList();
    }

    private String lastEvent(String node) {
        JsonObject event = lab.json(node, "events", "--audit", "--last", "1")
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject();
        return Stream.of("caller", "role", "origin", "action", "process", "owner", "result")
                .map(field -> event.get(field).getAsString())
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(" "));
    }

    /** Local users own their programs, so only a certificate has the role viewer; see ConsoleRolesTest. */
    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = """
            # at | request                             | owner     | operator  | admin
            n2 | snapshot                              | ok        | ok        | ok
            n2 | lanes                                 | ok        | ok        | ok
            n2 | best-nodes                            | ok        | ok        | ok
            n2 | policy                                | ok        | ok        | ok
            n2 | keys                                  | ok        | ok        | ok
            n2 | events last=1                         | ok        | ok        | ok
            n1 | register pid=OWN                      | not-yours | not-yours | not-yours
            n1 | adopt pid=OWN                         | ok        | ok        | ok
            n1 | adopt pid=OTHER                       | not-yours | ok        | ok
            n1 | adopt pid=ROOT                        | not-yours | not-yours | ok
            n2 | explain process=OWN                   | ok        | ok        | ok
            n2 | explain process=OTHER                 | not-yours | ok        | ok
            n1 | explain process=ROOT                  | not-yours | not-yours | ok
            n2 | migrate process=OWN to=home           | ok        | ok        | ok
            n1 | migrate process=OTHER to=home         | not-yours | ok        | ok
            n2 | migrate process=ROOT to=home          | not-yours | not-yours | ok
            n2 | terms process=OWN auto=false          | ok        | ok        | ok
            n2 | terms process=OTHER auto=false        | not-yours | ok        | ok
            n2 | terms process=ROOT auto=false         | not-yours | not-yours | ok
            n2 | terms process=OWN class=urgent        | not-root  | not-root  | ok
            n1 | drain-plan node=n2                    | not-root  | ok        | ok
            n2 | standing node=n2 order=cordon         | not-root  | ok        | ok
            n1 | standing node=n2 order=drain          | not-root  | ok        | ok
            n1 | standing node=n2 order=open           | not-root  | ok        | ok
            n2 | policy changes={aggressiveness:2}     | not-root  | not-root  | ok
            n2 | site site=all order=attach            | not-root  | not-root  | ok
            n2 | forbid name=eve                       | not-root  | not-root  | ok
            n2 | forbid name=eve forbidden=false       | not-root  | not-root  | ok
            n2 | console call=drain-plan node=n2       | not-root  | ok        | ok
            """)
    void roleDecidesEachVerb(String node, String request, String owner, String operator, String admin) {
        assertEquals(
                List.of(owner, operator, admin),
                Stream.of(OWNER, OPERATOR, ADMIN)
                        .map(uid -> result(node, uid, request))
                        .toList());
    }

    @SecondTier
    @Test
    void argumentsAreShownToOwnersAndOperators() {
        assertEquals(List.of("sleep", "sleep", "sleep 9001"), commands("n1", OWNER));
        assertEquals(List.of("sleep", "sleep", "sleep 9001"), commands("n2", OWNER));
        assertEquals(List.of("sleep 9000", "sleep 9001", "sleep 9002"), commands("n2", OPERATOR));
        assertEquals(List.of(), commands("n2", NO_VIEWER));
    }

    @Test
    void orderIsCheckedAndAuditedOnBothNodes() {
        assertEquals("not-root", result("n2", OTHER, "standing node=n1 order=cordon"));
        assertEquals("bin operator n2 cordon denied", lastEvent("n2"));
        assertEquals("bin owner n2 cordon denied", lastEvent("n1"));
        for (String target : List.of("n2", "home")) {
            assertEquals("ok", result("n2", OPERATOR, "migrate process=OWN to=" + target));
            assertEquals("sys operator n2 migrate n1:" + pids.get("OWN") + " daemon done", lastEvent("n1"));
            assertEquals(lastEvent("n1"), lastEvent("n2"));
        }
    }

    @SecondTier
    @Test
    void idleCallersDoNotLockOutRoot() {
        String script = """
                import os, socket
                def connect(uid):
                    os.seteuid(uid)
                    caller = socket.socket(socket.AF_UNIX)
                    caller.connect("/run/fulcrum/fulcrum.sock")
                    os.seteuid(0)
                    return caller
                idle = [connect(uid) for uid in (11, 12, 13, 14) for _ in range(65)]
                assert b"busy" in idle[64].recv(1000)
                root = connect(0)
                root.sendall(b'{"verb":"lanes"}\\n')
                print(root.recv(10).decode())
                """;
        assertEquals(
                "{\"ok\":true\n",
                lab.exec("n1", "/usr/bin/python3", "-c", script).requireSuccess());
        Waits.until(
                "the connections are free",
                TIMEOUT,
                () -> result("n1", OWNER, "lanes").equals("ok"));
    }

    @SecondTier
    @Test
    void nodeWithTheConfigurationOfTheLastReleaseNamesTheCommandToType() {
        Lab.CommandResult start = lab.exec("n1", "unshare", "--mount", "sh", "-c", """
                [ ! -d /etc/fulcrum ] || mount -t tmpfs tmpfs /etc/fulcrum
                echo seeds=n2 >/tmp/old.properties && fulcrum node --config /tmp/old.properties
                """);
        assertEquals(78, start.status());
        assertTrue(
                start.errors().contains("run `fulcrum key new`")
                        && start.errors().contains("security=off"),
                start.errors());
    }

    @SecondTier
    @Test
    void onlyValidCertificatesJoinAndAViewerCannotOrder(@TempDir Path files) throws IOException {
        ClusterKey key = ClusterKey.read(lab.stateDirectory().resolve("n1/cluster.key"));
        Duration day = Duration.ofDays(1);
        key.writeCertificate(files.resolve("valid.pem"), Identity.node(SITE, "valid"), day);
        key.writeCertificate(files.resolve("expired.pem"), Identity.node(SITE, "expired"), Duration.ofHours(-1));
        key.writeCertificate(files.resolve("person.pem"), Identity.person(SITE, "ada", Role.ADMIN), day);
        key.writeCertificate(files.resolve("viewer.pem"), Identity.person(SITE, "vic", Role.VIEWER), day);
        ClusterKey.create().writeCertificate(files.resolve("foreign.pem"), Identity.node(SITE, "foreign"), day);

        List<String> console =
                lab.script("console-arguments").requireSuccess().lines().toList();
        List<String> command = new ArrayList<>(List.of(
                "desk",
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Visitor.class.getName(),
                SITE,
                console.get(console.indexOf("--bind") + 1),
                console.get(console.indexOf("--seeds") + 1)));
        Stream.of("valid", "foreign", "expired", "plain", "person", "viewer")
                .forEach(name -> command.add(files + "/" + name + ".pem"));
        assertEquals(
                List.of(
                        "> valid: joined",
                        "> foreign: alone",
                        "> expired: alone",
                        "> plain: alone",
                        "> person: alone",
                        "> viewer: refused"),
                lab.script(command.toArray(String[]::new))
                        .requireSuccess()
                        .lines()
                        .filter(line -> line.startsWith("> "))
                        .toList());

        List<String> log = NodeRuntime.logLines(lab, "n1");
        for (String cause : List.of(
                "node/foreign comes from another CA",
                "node/expired expired at",
                "does not speak TLS",
                "person/ada is a person")) {
            assertEquals(1, log.stream().filter(line -> line.contains(cause)).count(), () -> cause + " in " + log);
        }
        assertEquals(
                List.of(),
                log.stream()
                        .filter(line -> line.matches(".* members: .*(foreign|expired|plain|person).*"))
                        .toList());
        assertEquals("vic viewer viewer cordon denied", lastEvent("n1"));
    }
}
