package org.fulcrum.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Tests a lab in the environment of a service on a normal Debian system: {@code /run} is mounted with {@code noexec},
 * the variable {@code HOME} does not exist, and the locale uses its own digits. The nodes warm up when they start, like
 * nodes of users.
 */
@SecondTier
@Tag("lab")
@Tag("testing.lab")
@Tag("runtime.node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StockDebianTest {
    private static final String LOCALE = "ar_EG.UTF-8";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Mounts /run on itself. So the lock file of all labs in /run stays the same file. */
    private static final String STOCK_MOUNTS =
            "mount --rbind /run /run && mount -o remount,bind,nosuid,nodev,noexec /run && exec \"$0\" \"$@\"";

    /**
     * Creates the directory in /var/tmp. In /tmp, a node would not find the locale, because each node has its own /tmp.
     */
    private static final class VarTmpFactory implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws IOException {
            return Files.createTempDirectory(Path.of("/var/tmp"), "fulcrum-locale");
        }
    }

    private Lab lab;

    @BeforeAll
    void up(@TempDir(factory = VarTmpFactory.class) Path locales) throws IOException, InterruptedException {
        compileLocale(locales);
        List<String> wrapper = List.of(
                "env",
                "--unset=HOME",
                "LOCPATH=" + locales,
                "LC_ALL=" + LOCALE,
                "unshare",
                "--mount",
                "sh",
                "-c",
                STOCK_MOUNTS);
        lab = Lab.upWithWrapper(wrapper, "t-stock", 2, Map.of("FULCRUM_LAB_WARM_UP", "yes"));
    }

    private static void compileLocale(Path locales) throws IOException, InterruptedException {
        String target = locales.resolve(LOCALE).toString();
        Process localedef = new ProcessBuilder("localedef", "-i", "ar_EG", "-f", "UTF-8", target)
                .inheritIO()
                .start();
        assertEquals(0, localedef.waitFor(), "localedef");
    }

    @AfterAll
    void down() {
        lab.close();
    }

    @Test
    void nodesHaveTheExpectedMountsAndVariables() {
        assertTrue(lab.exec("n1", "findmnt", "-n", "-o", "OPTIONS", "--target", "/run")
                .requireSuccess()
                .contains("noexec"));
        assertEquals(1, lab.exec("n1", "printenv", "HOME").status());
        String properties = lab.exec(
                        "n1",
                        "sh",
                        "-c",
                        System.getProperty("java.home") + "/bin/java -XshowSettings:properties -version 2>&1")
                .requireSuccess();
        assertTrue(properties.contains("user.language = ar"), properties);
    }

    @Test
    void programMovesAndOutputHasOnlyAsciiDigits() throws IOException {
        LabNode home = LabNode.of(lab, "n1");
        Files.createDirectories(home.file(Programs.DIRECTORY));
        ProgramRun run =
                new ProgramRun(lab, home, "bc", "{ $UNTIL; echo '6 * 7'; } | $START bc -lq", ProgramRun.Start.RUN);
        int pid = run.pid(TIMEOUT);
        String moved = lab.exec("n1", "fulcrum", "migrate", Integer.toString(pid), "n2")
                .requireSuccess();
        assertTrue(moved.contains("n2"), moved);
        // The home node n1 reports the move, and n2 gets this report a moment later.
        Waits.until("n2 lists the program", TIMEOUT, () -> runsOnN2(pid));
        String table = lab.exec("n2", "fulcrum", "ps").requireSuccess();
        assertTrue(table.contains(Integer.toString(pid)), table);
        for (String text : List.of(moved, table)) {
            assertTrue(text.chars().noneMatch(c -> c > '9' && Character.isDigit(c)), text);
        }
        ProgramRun.Outcome outcome = run.finish();
        assertTrue(outcome.output().endsWith(": 42\n"), outcome::toString);
    }

    /** Returns true if n2 lists a program of n1 as running on n2. */
    private boolean runsOnN2(int pid) {
        return LabNode.of(lab, "n2")
                .process("n1", pid)
                .filter(p -> p.get("node").getAsString().equals("n2"))
                .isPresent();
    }

    @Test
    void nodeCheckReportsDirectoriesMountedWithNoexec() throws IOException {
        Path config = LabNode.of(lab, "n1").file("/tmp/node.properties");
        Files.writeString(config, """
                node.name=other
                bind.address=127.0.0.1
                cluster.key=%s/n1/cluster.key
                cluster.port=7900
                stream.port=7901
                run.directory=/tmp/other
                state.directory=/run/other
                """.formatted(lab.stateDirectory()));
        assertTrue(check("true").requireSuccess().contains("yes  state.directory /run/other"));

        // The lab's own programs are also below /var/lib, so they must stay accessible.
        Lab.CommandResult result = check("mount -t tmpfs -o noexec tmpfs /tmp/other"
                + " && mkdir /tmp/labs && mount --bind /var/lib/fulcrum-lab /tmp/labs"
                + " && mount -t tmpfs -o noexec tmpfs /var/lib && mkdir /var/lib/fulcrum-lab"
                + " && mount --bind /tmp/labs /var/lib/fulcrum-lab");
        assertEquals(78, result.status(), result.text());
        assertTrue(
                result.text()
                        .contains("NO, the node cannot start:   state.directory /run/other: "
                                + "no directory for programs: /run/other/bin is mounted with noexec; "),
                result.text());
    }

    private Lab.CommandResult check(String mounts) {
        String command = mounts + " && exec fulcrum node --check --config /tmp/node.properties";
        return lab.exec("n1", "unshare", "--mount", "sh", "-c", command);
    }
}
