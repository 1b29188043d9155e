package org.fulcrum.runtime.node.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.input.network.PeerList;
import org.fulcrum.runtime.slurm.Placeholder;
import org.fulcrum.runtime.slurm.requeue.ticket.TotalTime;
import org.fulcrum.testing.RepositoryFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs Slurm's job_submit.lua below a mock of the controller, and compares its checks with those of a node. */
class JobSubmitPluginTest {
    private static final String CONTROLLER = "src/test/resources/org/fulcrum/runtime/node/requests/controller.lua";
    private static final String PLUGIN =
            RepositoryFiles.get("packaging/slurm/job_submit.lua").toString();

    /** Slurm's default limit for a script. */
    private static final int SCRIPT_BYTES = 4 << 20;

    @TempDir
    Path directory = Path.of("");

    /** Returns the output of controller.lua in one line. Both releases of Lua must print the same. */
    private String request(String script, String fields) throws Exception {
        Path file = Files.writeString(directory.resolve("script"), script);
        Path output = directory.resolve("output");
        List<String> answers = new ArrayList<>();
        for (String lua : List.of("lua5.1", "lua5.4")) {
            List<String> command = Stream.concat(
                            Stream.of(lua, CONTROLLER, PLUGIN, file.toString()), Stream.of(fields.split(" ")))
                    .filter(word -> !word.isEmpty())
                    .toList();
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            if (!process.waitFor(60, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new AssertionError("the plugin stalls the controller");
            }
            assertEquals(0, process.exitValue(), Files.readString(output));
            answers.add(String.join("; ", Files.readAllLines(output)));
        }
        assertEquals(answers.getFirst(), answers.getLast());
        return answers.getFirst();
    }

    /** Submits a script with some lines before its last command. In these, {@code ^} stands for a line break. */
    private String submit(String lines) throws Exception {
        return request("#!/bin/sh\n" + lines.replace('^', '\n') + "\ntrue\n", "");
    }

    private static void assertRefused(String cause, String answer) {
        assertTrue(answer.endsWith("; refused") && answer.contains(cause), answer);
    }

    private static boolean nodeProtects(String interval, String paths) {
        JsonObject request = new JsonObject();
        request.addProperty("protect", interval);
        request.addProperty(
                "protectExcept",
                Stream.of(paths.split(":"))
                        .map(path -> HexFormat.of().formatHex(path.getBytes(StandardCharsets.UTF_8)) + ",")
                        .collect(Collectors.joining()));
        try {
            return ProtectionRequest.of(new RequestFields(request)).isPresent();
        } catch (OperatorException refused) {
            return false;
        }
    }

    private static boolean nodeReadsPeers(String list) {
        try {
            return !PeerList.parse(list).entries().isEmpty();
        } catch (IllegalArgumentException refused) {
            return false;
        }
    }

    @ParameterizedTest
    @CsvFileSource(files = "../../testing/support/protection-options.csv", quoteCharacter = '\'')
    void pluginAndNodeAgreeOnProtection(String interval, String paths, boolean works) throws Exception {
        String answer = submit("#FULCRUM --protect='" + interval + "' --protect-except='" + paths + "'");

        assertEquals(works, nodeProtects(interval, paths));
        if (works) {
            assertEquals("accepted; with proxy; PROTECT=" + interval + "; PROTECT_EXCEPT=" + paths, answer);
        } else {
            assertRefused("line 2 of the script: --protect", answer);
        }
    }

    @ParameterizedTest
    @CsvSource({"1024, true", "1025, false"})
    void pluginAndNodeAgreeOnTheLongestException(int bytes, boolean works) throws Exception {
        String path = "/" + "a".repeat(bytes - 1);
        String answer = submit("#FULCRUM --protect=1h --protect-except=" + path);
        assertEquals(List.of(works, works), List.of(nodeProtects("1h", path), answer.startsWith("accepted")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"90", "7-00:00", "1h30m", "999999999w", "0", "0:00", "1.5", "1.h", "1234567890123", "week"})
    void pluginAndNodeAgreeOnTheTotalTime(String time) throws Exception {
        assertEquals(
                !TotalTime.of(time, Duration.ofDays(7), true).time().isZero(),
                submit("#FULCRUM --total-time=" + time).startsWith("accepted"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            licences.example.org:27000-27009,5432 /run/db.sock | true
            10.0.0.0/8:80,:443,1-65535                         | true
            [::1]:80,[2001:db8::]/32,[1:2:3:4:5:6:7:8]         | true
            [64:ff9b::10.0.0.1]                                | true
            host:0                                             | false
            host:65536                                         | false
            host:9-1                                           | false
            host:1-2-3                                         | false
            host:http                                          | false
            host:                                              | false
            http://host                                        | false
            10.0.0.256                                         | false
            10.0.0.0/33                                        | false
            1.2.3.4.5                                          | false
            ::1                                                | false
            [1::2::3]                                          | false
            [1:2:3]                                            | false
            ,                                                  | false
            """)
    void pluginAndNodeAgreeOnPeers(String list, boolean works) throws Exception {
        String answer = submit("#FULCRUM --reset='" + list + "'");
        assertEquals(List.of(works, works), List.of(nodeReadsPeers(list), answer.startsWith("accepted")), answer);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `#FULCRUM\t--protect\t"10 m"\r`                       | with proxy; PROTECT=10 m
            `^ # why^#SBATCH -t 5^#FULCRUM --protect=1h # safe`   | with proxy; PROTECT=1h
            `#FULCRUM --protect=1h^#FULCRUM --protect=2h`         | with proxy; PROTECT=2h
            `#FULCRUM --network --resume j-k3v9x2mqa7fd`          | with proxy; NETWORK=on; RESUME=j-k3v9x2mqa7fd
            `#FULCRUM --protect=1h --protect-except a/b --protect-except=../c` | with proxy; PROTECT=1h; PROTECT_EXCEPT=a/b:../c
            `#FULCRUM off, because it's a test`                   | accepted
            `true^#FULCRUM off`                                   | accepted
            `##FULCRUM --protect=1h^## FULCRUM off^#FULCRUM`      | with proxy
            `# Fulcrum moves this job^#fulcrum is used^# FULCRUM` | with proxy
            `# fulcrum run --protect 10m^# fulcrum --version`     | with proxy
            `# Fulcrum --protect is what we want^# Furnace off`   | with proxy
            `# Fulcrum off-loads work^# Fulcrum's off`            | with proxy
            `cat <<END^#fulcrum off^END`                          | with proxy
            """)
    void lineWorksAndCommentIsIgnored(String lines, String ending) throws Exception {
        String answer = submit(lines);
        assertTrue(answer.startsWith("accepted") && answer.endsWith(ending), answer);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `#FULCRUM --protect-except=$HOME/logs`  | not expanded
            `#FULCRUM --protect-except=a/${USER}`   | not expanded
            `#FULCRUM --protect-except ~/logs`      | not expanded
            `#FULCRUM --protect-except=*.log`       | not expanded
            `#FULCRUM --protect-except=out-%j`      | not expanded
            `#FULCRUM --protect-except=../..`       | other than /
            `#FULCRUM --protect`                    | --protect needs a value
            `#FULCRUM --protect='10\tm'`            | --protect needs a value
            `#FULCRUM --protect=00000001m00000001m00000001m00001m` | --protect needs a value
            `#FULCRUM --protect='10m`               | a quote is not closed
            `#FULCRUM --resume=j-abc`               | --resume needs a value
            `#FULCRUM --network=yes`                | --network needs a value
            `^#FULCRUM --protcet=10m`               | line 3 of the script: --protcet=10m is unknown
            `#FULCRUM OFF`                          | OFF is unknown
            `#FULCRUM off --protcet`                | --protcet is unknown
            `#fulcrum off`                          | must begin with #FULCRUM
            `#Fulcrum: off # for now`               | must begin with #FULCRUM
            `#FULCRM off`                           | must begin with #FULCRUM
            `#fulcrum --protcet=10m`                | must begin with #FULCRUM
            `# FULCRUM --protect=10m`               | must begin with #FULCRUM
            `  #FULCRUM --protect=10m`              | must begin with #FULCRUM
            `#FULCRUM--protect=10m`                 | must begin with #FULCRUM
            `true^# fulcrum off`                    | line 3 of the script: the line must begin
            `set -e^#FULCRUM --protect=10m`         | line 3 of the script: a #FULCRUM line is ignored
            """)
    void lineThatCannotWorkIsRefused(String lines, String cause) throws Exception {
        assertRefused(cause, submit(lines));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `sbatch <<END^#FULCRUM --protect=1h^END`        | follows the script's first command
            `echo '#!/bin/sh^#FULCRUM --protect=1h' >inner` | follows the script's first command
            `#FULCRUM off --protect=1h`                     | will be unprotected
            `#FULCRUM --protect-except=logs`                | will be unprotected
            """)
    void lineWithoutEffectOnThisJobGetsANote(String lines, String note) throws Exception {
        String answer = submit(lines);
        assertTrue(answer.contains(note) && answer.contains("; accepted"), answer);
    }

    @Test
    void protectionIsRefusedIfOtherOptionsPreventIt() throws Exception {
        String script = "#!/bin/sh\n#FULCRUM --protect=1h --network=off\ntrue\n";
        assertRefused("--no-requeue", request(script, "requeue=0"));
        assertRefused("--network=off", request(script, "min_nodes=2"));
        assertTrue(request(script, "requeue=1 min_nodes=1").startsWith("accepted"));
    }

    /** Each script has 4 MiB. With more than linear work, the plugin would need hours. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `^#FULCRUM --protect=`  | 1                        | refused
            `^#FULCRUM `            | `a `                     | refused
            `^`                     | `#FULCRUM --reset=80^`   | refused
            `^`                     | `#FULCRUM ^`             | refused
            ` a`                    | ` `                      | accepted
            `^#`                    | ` `                      | accepted; with proxy
            `^`                     | ` `                      | accepted; with proxy
            `^`                     | ^                        | accepted; with proxy
            `^# F`                  | u                        | accepted; with proxy
            `^#fulcrum`             | ` a`                     | accepted; with proxy
            `^`                     | `# Fulcrum is here^`     | accepted; with proxy
            `^echo `                | `'data' `                | accepted; with proxy
            `^true^#FULCRUM`        | ` `                      | accepted; with proxy
            """)
    void hugeScriptDoesNotStallTheController(String start, String unit, String ending) throws Exception {
        String script = "#!/bin/sh" + start + unit.repeat(SCRIPT_BYTES / unit.length()) + "x^true^";
        String answer = request(script.replace('^', '\n'), "");
        assertTrue(answer.endsWith(ending), answer);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "job.priority=" + Placeholder.TOP_PRIORITY,
                "job.priority=" + (Placeholder.TOP_PRIORITY - 2),
                "job.resv_name=fulcrum-j-a",
                "job.resv_name=fulcrum-kept-j-a",
                "job.admin_comment=fulcrum:job=j-a,state=moving",
                "job.admin_comment=fulcrum:job=j-a,state=stored",
                "job.admin_comment=fulcrum:job=j-a,state=held,first=1",
                "job.admin_comment=fulcrum:job=j-a,state=queued,kept=99"
            })
    void ownerCannotEnlargeAJobThatIsAheadOfTheQueue(String job) throws Exception {
        for (String change : List.of(
                "min_nodes=9",
                "partition=big",
                "time_limit=61",
                "unknown_to_lua=1",
                "priority=0 min_mem_per_node=9000",
                "priority=4294967295 shared=0",
                "time_limit=5 reservation=",
                "comment=a max_nodes=65534")) {
            assertRefused("ahead of the queue", request("", job + " " + change));
        }
        for (String change : List.of("priority=0", "priority=4294967295", "time_limit=5", "name=a", "uid=0 qos=a")) {
            assertEquals("accepted", request("", job + " " + change), change);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"fulcrum-turn-j-a", "fulcrum-room-n1"})
    void ownerCannotChangeAPlaceholderEvenBeforeItHasItsPriority(String name) throws Exception {
        for (String change : List.of("name=mine", "min_nodes=9", "priority=0", "time_limit=5")) {
            assertRefused("placeholder", request("", "job.name=" + name + " " + change));
        }
        assertEquals("accepted", request("", "job.name=" + name + " uid=0 priority=4294967292"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "held,set=60,left=3600", "queued,set=60,left=3600", "running", "protected"})
    void ownerChangesAJobThatHasNoAdvantage(String state) throws Exception {
        String ticket = state.equals("none") ? "" : "fulcrum:job=j-a,state=" + state;
        assertEquals("accepted", request("", "job.admin_comment=" + ticket + " min_nodes=9 partition=big"));
    }
}
