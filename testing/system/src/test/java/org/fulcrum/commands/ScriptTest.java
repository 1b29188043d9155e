package org.fulcrum.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.fulcrum.lab.Checkout;
import org.fulcrum.runtime.cli.CommandTree;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests messages of the script {@code ./fulcrum} that need no running node. */
class ScriptTest {
    private static final Path REPOSITORY = Checkout.own();

    /** Result of the script. {@code text} contains standard output and standard error. */
    record ScriptResult(int status, String text) {}

    @Test
    void scriptWithoutAVerbListsAllVerbs() throws Exception {
        ScriptResult result = fulcrum();
        assertEquals(0, result.status());
        for (String verb : List.of("demo", "test", "lab up", "migrate", "explain")) {
            assertTrue(result.text().contains(verb), result.text());
        }
    }

    @Test
    void unknownVerbEndsWithStatus2() throws Exception {
        ScriptResult result = fulcrum("frobnicate");
        assertEquals(2, result.status());
        assertTrue(result.text().contains("unknown verb 'frobnicate'"), result.text());
    }

    /** The commands that would install, build or start something are scripts that record their calls. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void helpNeverInstallsBuildsOrStartsAnything(boolean isBuilt, @TempDir Path directory) throws Exception {
        Path calls = Files.createFile(directory.resolve("calls"));
        for (String name :
                "apt-get apt-cache curl debootstrap dpkg-query flock make micromamba mvn unshare Xvfb".split(" ")) {
            Path command = Files.writeString(directory.resolve(name), "#!/bin/sh\necho $0 >>" + calls + "; exit 1");
            assertTrue(command.toFile().setExecutable(true));
        }
        Path checkout = isBuilt ? REPOSITORY : Files.createDirectory(directory.resolve("checkout"));
        if (!isBuilt) {
            String files =
                    "fulcrum packaging testing/lab testing/runner testing/system/src/main/resources runtime/daemon/src/main/resources";
            Checkout.run("sh", "-c", "tar -c --exclude=target " + files + " | tar -x -C $0", checkout.toString());
        }
        String verbs = "bench,bench idle,build,console,demo,demo --once,gallery,lab,lab up,lab down,lab chaos,"
                + "lab clean-system,lab exec,lab slurm-site,mpirun,node,package,ps,run,test,test --all";
        for (String words :
                (verbs.replace(",", " --help,") + " -h,help bench,help console,help lab,help ps").split(",")) {
            ProcessBuilder script = script(words.split(" "));
            script.command().set(0, checkout.resolve("fulcrum").toString());
            script.environment().put("PATH", directory + ":/usr/bin");
            script.environment().remove("DISPLAY");

            ScriptResult result = run(script);

            assertEquals(0, result.status(), words + ": " + result.text());
            assertTrue(result.text().matches("(?is).*(usage: |lab.sh ).*"), words + ": " + result.text());
            assertEquals("", Files.readString(calls), words);
        }
        assertEquals(isBuilt, Files.exists(checkout.resolve("runtime/target")));
    }

    @Test
    void helpOptionOfAProgramIsNotTakenForThatOfTheScript() throws Exception {
        ScriptResult result = fulcrum("lab", "--name", "t-none", "exec", "n1", "ls", "--help");
        assertTrue(result.status() != 0, result.text());
    }

    @ParameterizedTest
    @CsvSource({
        "--help, 0, usage: ./fulcrum test",
        "--seed x, 2, the seed must be a positive number",
        "--seed, 2, the seed must be a positive number",
        "--near --upgrade, 2, cannot be combined"
    })
    void optionsOfTestAreCheckedBeforeTheBuild(String options, int status, String message) throws Exception {
        ScriptResult result = fulcrum(("test " + options).split(" ", -1));
        assertEquals(status, result.status(), result.text());
        assertTrue(result.text().contains(message), result.text());
    }

    /** Services of systemd and programs under {@code env -i} do not have this variable. */
    @Test
    void scriptWorksWithoutTheVariableHome() throws Exception {
        ProcessBuilder script = script("simulate", "drain");
        script.environment().clear();
        script.environment().put("PATH", "/usr/bin:/bin");
        script.environment().put("FULCRUM_JAVA_HOME", System.getProperty("java.home"));
        ScriptResult result = run(script);
        assertEquals(0, result.status(), result.text());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "packaging",
                "packaging/demo",
                "packaging/package",
                "testing/lab",
                "testing/runner",
                "testing/bench"
            })
    void everyLineOfAPackageListIsAPackageWithItsFileOrAComment(String directory) throws IOException {
        for (String line : Files.readAllLines(REPOSITORY.resolve(directory, "apt-packages.txt"))) {
            assertTrue(line.matches("([a-z0-9][a-z0-9.+-]* +[^ #]+)? *(#.*)?"), line);
        }
    }

    @Test
    void systemWithoutAptGetsAListOfWhatIsMissing(@TempDir Path commands) throws Exception {
        for (String name : List.of("bash", "dirname", "readlink", "sed", "grep", "gcc")) {
            Files.createSymbolicLink(commands.resolve(name), Path.of("/usr/bin", name));
        }
        ProcessBuilder script = script("build");
        script.environment()
                .putAll(Map.of(
                        "PATH",
                        commands.toString(),
                        "FULCRUM_BUILT",
                        "yes",
                        "FULCRUM_JAVA_HOME",
                        System.getProperty("java.home")));

        String text = run(script).text();

        assertTrue(text.contains("mvn (in Debian's package maven)") && !text.matches("(?s).*(gcc|ssl).*"), text);
    }

    @ParameterizedTest
    @CsvSource({"Open MPI 3.1.6, this system has 3.1.6", "Open MPI 4.1.9, fatal error", "MPICH, another MPI"})
    void unusableMpiCostsOnlyItsComponents(String version, String cause, @TempDir Path directory) throws Exception {
        Path compiler = Files.writeString(
                directory.resolve("mpicc"), "#!/bin/sh\n[ $1 != --showme:version ] || echo " + version);
        assertTrue(compiler.toFile().setExecutable(true));
        ProcessBuilder build = new ProcessBuilder(
                REPOSITORY.resolve("native-btl/openmpi/build.sh").toString(), directory.toString());
        build.environment().putAll(Map.of("PATH", directory + ":/usr/bin", "LC_ALL", "C"));

        ScriptResult result = run(build);

        assertEquals(0, result.status(), result.text());
        assertTrue(result.text().matches("(?s).*fulcrum: warning: .*" + cause + ".*"), result.text());
        assertFalse(Files.exists(directory.resolve("openmpi")));
    }

    private static ScriptResult fulcrum(String... arguments) throws Exception {
        return run(script(arguments));
    }

    private static ProcessBuilder script(String... arguments) {
        List<String> words =
                new ArrayList<>(List.of(REPOSITORY.resolve("fulcrum").toString()));
        words.addAll(List.of(arguments));
        return new ProcessBuilder(words);
    }

    private static ScriptResult run(ProcessBuilder script) throws Exception {
        Process process = script.redirectErrorStream(true).start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new ScriptResult(process.waitFor(), text);
    }

    @Test
    void scriptListsAndRunsEachVerbOfTheInstalledCommand() throws Exception {
        String list = fulcrum("help").text();
        CommandTree.create((_, _, _) -> 0).getSubcommands().values().stream()
                .map(CommandLine::getCommandName)
                .forEach(verb -> assertTrue(list.matches("(?s).*  " + verb + "\\s.*"), verb));
        assertTrue(fulcrum("help", "uncordon").text().contains("Usage: fulcrum undrain"));
        assertTrue(fulcrum("bnech").text().endsWith("did you mean bench?\n"));
    }
}
