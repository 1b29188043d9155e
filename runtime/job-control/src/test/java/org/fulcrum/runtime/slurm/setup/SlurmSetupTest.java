package org.fulcrum.runtime.slurm.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.sys.ChildProcesses;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.slurm.EpilogScript;
import org.fulcrum.testing.RepositoryFiles;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SlurmSetupTest {
    private static final Optional<String> ALL = Optional.empty();
    private static final Optional<String> PILOT = Optional.of("pilot");
    private static final String SITE_LUA = """
        function slurm_job_submit(job_desc) -- end
            if job_desc.name == "end" then return slurm.ERROR end
            return slurm.SUCCESS
        end
        --[[ return
        ]] function slurm_job_modify() return slurm.SUCCESS end
        """;

    @TempDir
    Path root;

    private Path etc;
    private Path program;
    private final List<Diagnosis> results = new ArrayList<>();

    @BeforeEach
    void createSite() throws IOException {
        etc = Files.createDirectory(root.resolve("etc"));
        program = Files.createDirectory(root.resolve("bin")).resolve("fulcrum-slurm");
        Files.writeString(
                root.resolve("plugin.lua"),
                Files.readString(RepositoryFiles.get("packaging/slurm/job_submit.lua"))
                        .replace("/usr/bin/fulcrum-slurm", program.toString()));
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(etc.resolve(name).resolveSibling(""));
        return Files.writeString(etc.resolve(name), text, StandardCharsets.ISO_8859_1);
    }

    private String text(String name) throws IOException {
        return Files.readString(etc.resolve(name), StandardCharsets.ISO_8859_1);
    }

    private Map<Path, String> files() throws IOException {
        Map<Path, String> texts = new TreeMap<>();
        try (Stream<Path> files = Files.walk(etc)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                texts.put(file, text(file.toString()));
            }
        }
        return texts;
    }

    private SlurmSetup setup() {
        results.clear();
        return new SlurmSetup(etc.resolve("slurm.conf"), root.resolve("plugin.lua"), results::add);
    }

    private void apply(List<FileChange> changes) throws IOException {
        FileTransaction.apply(changes, etc.resolve("slurm.conf"));
    }

    private String setting(String key) throws IOException {
        return new SlurmConf(etc.resolve("slurm.conf"), new FileDrafts())
                .last(key)
                .map(SlurmConf.Setting::value)
                .orElse("none");
    }

    private List<String> warnings() {
        return results.stream()
                .filter(result -> result.level() == Diagnosis.Level.WARNING)
                .map(Diagnosis::text)
                .toList();
    }

    /** Returns the output and the status of a command. */
    private static String run(String... words) throws IOException {
        ChildProcesses.Result result = ChildProcesses.run(
                        new ProcessBuilder(words).redirectErrorStream(true), Duration.ofSeconds(30))
                .orElseThrow();
        return result.output().replace('\n', ' ') + result.status();
    }

    private void patch(List<FileChange> changes) throws IOException {
        ByteArrayOutputStream diff = new ByteArrayOutputStream();
        for (FileChange change : changes) {
            diff.write(change.diff());
        }
        String output = run(
                "patch",
                "--binary",
                "-s",
                "-d",
                "/",
                "-p1",
                "-i",
                Files.write(root.resolve("diff"), diff.toByteArray()).toString());
        assertEquals("0", output);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ClusterName=a~|lua",
                "ClusterName=a|lua",
                "# caf\u00e9 JobSubmitPlugins=lua~jobfileappend = 0 # old~|lua",
                "JobSubmitPlugins=x~MailProg=/bin/true JobSubmitPlugins=\"y,z\" JobFileAppend=0|y,z,lua",
                "JobSubmitPlugins=~JobFileAppend=1~|lua",
                "ClusterName=Big~Include parts/%c.conf~|included,lua",
                "include parts/*.conf~|included,lua"
            })
    void enableIsIdempotentAndDisableRestoresEachByte(String conf, String plugins) throws IOException {
        write("slurm.conf", conf.replace('~', '\n'));
        write("parts/big.conf", "JobSubmitPlugins=included\n");
        Map<Path, String> original = files();
        patch(setup().enable(ALL, false));
        assertEquals(List.of(plugins, "1"), List.of(setting("JobSubmitPlugins"), setting("JobFileAppend")));
        assertEquals(List.of(), setup().enable(ALL, false));
        Map<Path, String> patched = files();
        apply(setup().disable(false));
        assertEquals(original, files());
        apply(setup().enable(ALL, false));
        assertEquals(patched, files());
        patch(setup().disable(true));
        assertEquals(List.of("1", List.of()), List.of(setting("JobFileAppend"), setup().disable(true)));
        patch(setup().disable(false));
        assertEquals(original, files());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-- no line break", "return slurm.SUCCESS\n", "  return slurm.SUCCESS -- done"})
    void hookFollowsTheFunctionsAndPrecedesAFinalReturn(String end) throws IOException {
        write("slurm.conf", "JobSubmitPlugins=job_submit/lua\n");
        write("job_submit.lua", SITE_LUA + end);
        Map<Path, String> original = files();
        apply(setup().enable(PILOT, false));
        String hooked = text("job_submit.lua");
        assertTrue(
                hooked.startsWith(SITE_LUA) && hooked.contains("\n-- BEGIN") && hooked.contains("{\"pilot\"}"), hooked);
        assertTrue(hooked.endsWith("-- END fulcrum slurm enable\n" + (end.contains("return") ? end : "")), hooked);
        assertEquals("JobSubmitPlugins=job_submit/lua\n", text("slurm.conf"));
        apply(setup().disable(false));
        assertEquals(original, files());
    }

    @Test
    void changeToAPilotKeepsTheAppendModeWhileJobsAreStored() throws IOException {
        write("slurm.conf", "ClusterName=big\n");
        apply(setup().enable(ALL, false));
        apply(setup().enable(PILOT, true));
        assertEquals("1", setting("JobFileAppend"));
        apply(setup().enable(PILOT, false));
        assertFalse(text("slurm.conf").contains("JobFileAppend"));
    }

    @Test
    void scriptsWorkWithoutTheProgramAndWithABrokenOne() throws IOException {
        write("slurm.conf", "Prolog=prolog\nEpilog=epilog.d/*\n");
        String prolog = write("prolog", "#!/bin/sh\necho site\n").toString();
        String epilog =
                write("epilog.d/clean", "#!/usr/bin/env bash\necho rm\n").toString();
        write("epilog.d/other", "#!/usr/bin/python3\n");
        apply(setup().enable(PILOT, false));
        assertEquals(1, warnings().size());
        assertEquals("#!/usr/bin/python3\n", text("epilog.d/other"));
        assertEquals(List.of("site 0", "rm 0"), runBoth("pilot", prolog, epilog));
        Files.writeString(program, "#!/bin/sh\necho fulcrum; exit 1\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        assertEquals(List.of("fulcrum site 0", "fulcrum rm 0"), runBoth("pilot", prolog, epilog));
        Files.writeString(program, "#!/bin/sh\necho fulcrum\n");
        assertEquals(List.of("fulcrum site 0", "fulcrum 0"), runBoth("pilot", prolog, epilog));
        assertEquals(List.of("site 0", "rm 0"), runBoth("other", prolog, epilog));
        assertEquals(Optional.empty(), new EpilogScript(text("epilog.d/clean")).flaw());
    }

    private static List<String> runBoth(String partition, String prolog, String epilog) throws IOException {
        String variable = "SLURM_JOB_PARTITION=" + partition;
        return List.of(run("env", variable, "sh", "-eu", prolog), run("env", variable, "sh", "-eu", epilog));
    }

    @Test
    void guardDoesNotSkipAPrologThatIsAlsoTheEpilog() throws IOException {
        write("slurm.conf", "Prolog=both\nEpilog=both\n");
        String script = write("both", "#!/bin/sh\necho site\n").toString();
        Files.writeString(program, "#!/bin/sh\necho fulcrum $1\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        apply(setup().enable(ALL, false));
        assertEquals("fulcrum site 0", run("env", "SLURM_SCRIPT_CONTEXT=prolog_slurmd", "sh", script));
        assertEquals("fulcrum leaving 0", run("env", "SLURM_SCRIPT_CONTEXT=epilog_slurmd", "sh", script));
    }

    @Test
    void modesAndLinksStay() throws IOException {
        Path real = write("real.conf", "Epilog=epilog\n");
        Files.createSymbolicLink(etc.resolve("slurm.conf"), real);
        Path epilog = Files.setPosixFilePermissions(
                write("epilog", "#!/bin/sh\n"), PosixFilePermissions.fromString("rwxr-x---"));
        apply(setup().enable(ALL, false));
        assertTrue(text("real.conf").contains("lua") && text("epilog").contains("leaving"));
        assertTrue(Files.isSymbolicLink(etc.resolve("slurm.conf")));
        assertEquals("rwxr-x---", PosixFilePermissions.toString(Files.getPosixFilePermissions(epilog)));
    }

    @Test
    void fileThatHasChangedMeanwhileStopsAllChanges() throws IOException {
        write("slurm.conf", "ClusterName=a\n");
        List<FileChange> changes = setup().enable(ALL, false);
        write("slurm.conf", "ClusterName=b\n");
        Map<Path, String> original = files();
        assertThrows(IOException.class, () -> apply(changes));
        assertEquals(original, files());
    }

    @Test
    void rulesThatTheSiteAddsLaterStayActive() throws IOException {
        write("slurm.conf", "JobSubmitPlugins=x\n");
        apply(setup().enable(ALL, false));
        write("job_submit.lua", SITE_LUA + text("job_submit.lua"));
        apply(setup().disable(false));
        assertEquals(
                List.of(SITE_LUA, "x,lua", "none"),
                List.of(text("job_submit.lua"), setting("JobSubmitPlugins"), setting("JobFileAppend")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void manualSetupIsRemoved(boolean enablesFirst) throws IOException {
        write("slurm.conf", "Epilog=epilog\n");
        write("epilog", "#!/bin/sh\nrm x\n");
        Map<Path, String> original = files();
        write("slurm.conf", "Epilog=epilog\nJobSubmitPlugins=lua\nJobFileAppend=1\nProlog=/usr/bin/fulcrum-slurm\n");
        write("epilog", "#!/bin/sh\n/usr/bin/fulcrum-slurm leaving && exit 0\nrm x\n");
        Files.copy(root.resolve("plugin.lua"), etc.resolve("job_submit.lua"));
        if (enablesFirst) {
            apply(setup().enable(ALL, false));
            assertEquals(List.of("none", "lua"), List.of(setting("Prolog"), setting("JobSubmitPlugins")));
        }
        apply(setup().disable(false));
        assertEquals(original, files());
    }

    @Test
    void copiedPluginOfAnEarlierReleaseIsReplaced() throws IOException {
        write("slurm.conf", "JobSubmitPlugins=lua\nJobFileAppend=1\n");
        Files.copy(
                Path.of("src/test/resources/org/fulcrum/runtime/slurm/setup/job_submit-0.4.lua"),
                etc.resolve("job_submit.lua"));
        apply(setup().enable(ALL, false));
        assertEquals(Files.readString(root.resolve("plugin.lua")), text(SlurmSetup.COPY));
        assertFalse(text("job_submit.lua").contains("function fulcrum_add_proxy"));
    }

    @Test
    void safeLinesOfTheManualAreRemoved() throws IOException {
        write("slurm.conf", "Prolog=prolog\nEpilog=epilog\n");
        write("prolog", "#!/bin/sh\n[ ! -x %1$s ] || %1$s || true\n".formatted(program));
        write("epilog", "#!/bin/sh\n[ -x %1$s ] && %1$s leaving && exit 0\nrm x\n".formatted(program));
        apply(setup().disable(false));
        assertEquals(List.of("#!/bin/sh\n", "#!/bin/sh\nrm x\n"), List.of(text("prolog"), text("epilog")));
    }

    @Test
    void manualCallsAreRemovedOnlyWhereThatIsSafe() throws IOException {
        String load = "dofile(\"/usr/share/fulcrum/slurm/job_submit.lua\")\n";
        write("slurm.conf", "JobSubmitPlugins=lua\nProlog=prolog\n");
        String prolog = "#!/bin/sh\nif true; then\n/usr/bin/fulcrum-slurm\nfi\n";
        write("prolog", prolog);
        write("job_submit.lua", load + SITE_LUA.replace("    if job", "    fulcrum_add_proxy(job_desc)\n    if job"));
        apply(setup().disable(false));
        assertEquals(List.of(SITE_LUA, prolog), List.of(text("job_submit.lua"), text("prolog")));
        assertEquals(1, warnings().size());
        write("job_submit.lua", load + SITE_LUA.replace("return slurm.ERROR", "fulcrum_add_proxy(job_desc)"));
        assertEquals(List.of(), setup().disable(false));
        assertEquals(2, warnings().size());
        assertThrows(IOException.class, () -> setup().enable(ALL, false));
    }

    @ParameterizedTest
    @CsvSource({
        "ClusterName=a~, would activate it",
        "Include slurm.conf~, includes itself",
        "Include missing.conf~, no such file",
        "JobSubmitPlugins=lua JobFileAppend=0 \\~MailProg=x~, a backslash"
    })
    void unsafeChangesAreRefused(String conf, String cause) throws IOException {
        write("slurm.conf", conf.replace('~', '\n'));
        write("job_submit.lua", SITE_LUA);
        String message = String.valueOf(assertThrows(IOException.class, () -> setup().enable(ALL, false))
                .getMessage());
        assertTrue(message.contains(cause), message);
    }
}
