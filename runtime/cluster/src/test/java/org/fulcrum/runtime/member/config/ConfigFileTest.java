package org.fulcrum.runtime.member.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.cluster.group.RelaySettings;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.input.file.InvalidFileException;
import org.fulcrum.runtime.input.file.PropertyLines;
import org.fulcrum.runtime.input.network.PeerList;
import org.fulcrum.runtime.platform.CheckpointRules;
import org.fulcrum.runtime.platform.DefaultPaths;
import org.fulcrum.runtime.platform.KernelFeature;
import org.fulcrum.runtime.platform.OutageTimeouts;
import org.fulcrum.runtime.remotestart.JobRules;
import org.fulcrum.runtime.security.KeySource;
import org.fulcrum.runtime.security.Role;
import org.fulcrum.runtime.security.SecuritySettings;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigFileTest {
    @TempDir
    private Path directory;

    private Path file(String... lines) throws IOException {
        return Files.write(directory.resolve("node.properties"), List.of(lines));
    }

    @Test
    void allKeysAreRead() throws Exception {
        NodeConfig config = ConfigFile.read(file(
                "node.name=n1",
                "bind.address=127.0.0.1",
                "cluster.name=lab",
                "cluster.port=7900",
                "stream.port=7901",
                "seeds=10.0.0.1, host-2[99]",
                "run.directory=/run/x",
                "state.directory=/var/lib/x",
                "role=observer",
                "warm.up=no",
                "speed=0.75",
                "cpu.hide=avx2 fma",
                "kernel.hide=pagemap-scan, wait-killable",
                "aggressiveness=4",
                "automation=manual",
                "stop.guests=home",
                "stop.own=stay",
                "run.home=best",
                "run.accept=none",
                "cluster.key=/etc/k",
                "tls.sites=/etc/s",
                "stream.protection=all",
                "stream.records=tls",
                "people.admin=root, @wheel",
                "people.operator=ann",
                "people.viewer=",
                "audit.file=/var/a",
                "record.directory=/var/x",
                "checkpoint.directory=/shared/c",
                "checkpoint.key=/etc/c",
                "checkpoint.lease=1m",
                "checkpoint.copy.limit=2 GiB",
                "slurm.follow=reboot,drain",
                "slurm.total.time=7-00:00",
                "slurm.movable=long, mpi",
                "slurm.timeout=store",
                "slurm.timeout.minimum=30",
                "slurm.timeout.expiry=5d",
                "slurm.timeout.budget=9TiB",
                "slurm.timeout.budget.user=2GiB",
                "slurm.defragment=recommend",
                "slurm.defragment.wait=2m",
                "reboot.command=systemctl reboot",
                "reboot.check=nhc -t 9",
                "reboot.timeout=5m",
                "fence.command=power off $1",
                "fence.nodes=all",
                "fence.timeout=20",
                "timeout.peer=30",
                "timeout.reconnect=900"));
        List<Seed> seeds = List.of(new Seed("10.0.0.1", 7800), new Seed("host-2", 99));
        assertEquals(
                new NodeConfig(
                        "n1",
                        "127.0.0.1",
                        "lab",
                        7900,
                        7901,
                        seeds,
                        Path.of("/run/x"),
                        Path.of("/var/lib/x"),
                        true,
                        false,
                        OptionalDouble.of(0.75),
                        CpuFeatures.of(List.of("avx2", "fma")),
                        Set.of(KernelFeature.PAGEMAP_SCAN, KernelFeature.WAIT_KILLABLE),
                        Policy.parse("automation manual\naggressiveness 4"),
                        List.of(),
                        false,
                        Optional.empty(),
                        new NodeConfig.StopRules(false, true),
                        Optional.of(Path.of("/var/x")),
                        new JobRules(
                                true, JobRules.Acceptance.NONE, JobRules.DEFAULT.scratchDirectories(), PeerList.NONE),
                        new SecuritySettings(
                                Optional.of(new KeySource.KeyFile(Path.of("/etc/k"))),
                                Path.of("/etc/s"),
                                true,
                                false,
                                Map.of(
                                        Role.ADMIN,
                                        List.of("root", "@wheel"),
                                        Role.OPERATOR,
                                        List.of("ann"),
                                        Role.VIEWER,
                                        List.of()),
                                Optional.of(Path.of("/var/a"))),
                        Optional.empty(),
                        new OutageTimeouts(Duration.ofSeconds(30), Duration.ofSeconds(900)),
                        false,
                        Optional.of(Path.of("/shared/c")),
                        Optional.of(Path.of("/etc/c")),
                        new CheckpointRules(Duration.ofMinutes(1), 2L << 30),
                        new SlurmRules(
                                true,
                                true,
                                Duration.ofDays(7),
                                Set.of("long", "mpi"),
                                new SlurmRules.Timeouts(
                                        true, Duration.ofMinutes(30), Duration.ofDays(5), 9L << 40, 2L << 30),
                                new SlurmRules.Defragmentation(SlurmRules.Mode.RECOMMEND, Duration.ofMinutes(2))),
                        new NodeConfig.RebootRules("systemctl reboot", "nhc -t 9", Duration.ofMinutes(5)),
                        new NodeConfig.FenceRules("power off $1", false, Duration.ofSeconds(20))),
                config);
    }

    @Test
    void missingKeysHaveDefaultValues() throws Exception {
        NodeConfig config = ConfigFile.read(file("node.name=n1"));
        NodeConfig expected = new NodeConfig(
                "n1",
                "127.0.0.1",
                "fulcrum",
                7800,
                7801,
                List.of(),
                DefaultPaths.runDirectory(),
                DefaultPaths.stateDirectory(),
                false,
                true,
                OptionalDouble.empty(),
                CpuFeatures.NONE,
                Set.of(),
                Policy.NONE,
                List.of(),
                false,
                Optional.empty(),
                NodeConfig.StopRules.DEFAULT,
                Optional.empty(),
                JobRules.DEFAULT,
                SecuritySettings.DEFAULT,
                Optional.empty(),
                OutageTimeouts.DEFAULT,
                false,
                Optional.empty(),
                Optional.empty(),
                CheckpointRules.DEFAULT,
                SlurmRules.DEFAULT,
                NodeConfig.RebootRules.DEFAULT,
                NodeConfig.FenceRules.DEFAULT);
        assertEquals(expected, config);
    }

    @ParameterizedTest
    @CsvSource({
        "cluster.port,78000,a TCP port",
        "timeout.peer,9,seconds from 10 to 86400",
        "timeout.reconnect,2d,seconds from 10 to 86400",
        "stream.port,-1,a TCP port",
        "stream.port,eighty,a TCP port",
        "node.name,a b,'letters, digits'",
        "node.name,home,another name",
        "kernel.hide,teleport,one of pidfd-getfd",
        "cpu.hide,avx3,features of /proc/cpuinfo",
        "node.name,'',is missing",
        "seeds,'10.0.0.1,a[0]',host or host[port]",
        "seeds,10.0.0.1[99,host or host[port]",
        "role,boss,node or observer",
        "security,never,on or off",
        "stream.protection,none,sites or all",
        "stream.records,standard,fulcrum or tls",
        "run.home,n2,here or best",
        "run.accept,yes,users or all",
        "seeds,10.0.0.1:x,host or host[port]",
        "warm.up,maybe,yes or no",
        "stop.guests,kill,move or home",
        "stop.own,leave,home or stay",
        "speed,fast,a number above 0",
        "speed,0.0,a number above 0",
        "speed,-1,a number above 0",
        "speed,'',a number above 0",
        "bind.address,no such host,an IP address",
        "automation,perhaps,'manual, partial or full'",
        "aggressiveness,6,1 to 5",
        "cluster.name,all,another name",
        "site.partners,'b, a b',each site once",
        "site.partners,fulcrum,the cluster.name of another site",
        "site.public,perhaps,yes or no",
        "site.gateways,10.0.0.1[x],host or host[port]",
        "state.directory,~/state,a full path",
        "audit.file,$HOME/audit,a full path",
        "colour,red,known keys are",
        "cluster.prot,7800,did you mean cluster.port?"
    })
    void invalidValueErrorNamesFileKeyAndValidValues(String key, String value, String expected) throws Exception {
        Path file = file((key.equals("node.name") ? "" : "node.name=n1\n") + key + "=" + value);
        String message = String.valueOf(assertThrows(InvalidFileException.class, () -> ConfigFile.read(file))
                .getMessage());
        assertTrue(message.startsWith(file + (key.equals("node.name") ? ":1: " : ":2: ") + key + ": "), message);
        assertTrue(message.contains(expected), message);
    }

    /**
     * A node may become the gateway of its site if its address is in {@code site.gateways}. The other nodes of the site
     * relay their messages through the gateway.
     */
    @Test
    void nodeIsGatewayCandidateIfItsAddressIsListed() throws Exception {
        String siteLines = "node.name=n1\nsite.partners=b, c\nsite.public=yes\nsite.port=7802\n"
                + "site.gateways=10.0.0.1[7802],10.0.1.1[7802]\nbind.address=";
        NodeConfig candidate = ConfigFile.read(file(siteLines + "10.0.0.1"));
        assertEquals(List.of("b", "c"), candidate.partners());
        assertTrue(candidate.acceptsAllSites());
        assertTrue(candidate.gateway().orElseThrow().gatewayCandidate());
        NodeConfig other = ConfigFile.read(file(siteLines + "10.0.0.9"));
        assertFalse(other.gateway().orElseThrow().gatewayCandidate());
        assertEquals(2, other.gateway().orElseThrow().gateways().size());
    }

    @Test
    void missingFileErrorNamesThePath() {
        Path missingFile = directory.resolve("none");
        String message = String.valueOf(assertThrows(InvalidFileException.class, () -> ConfigFile.read(missingFile))
                .getMessage());
        assertTrue(message.startsWith(missingFile + ": cannot be read"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"= # ann has left", "=# ann", "=\t#ann", ": # ann", " # ann", "= # see docs\\n ann"})
    void commentAfterEmptyValueIsNoValue(String rest) throws Exception {
        NodeConfig config = ConfigFile.read(file("node.name=n1", "people.admin" + rest, "seeds" + rest));
        assertEquals(List.of(), config.security().roles().get(Role.ADMIN));
        assertEquals(List.of(), config.seeds());
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, true", "UTF-16LE, true", "UTF-16BE, true", "ISO-8859-1, false"})
    void fileIsReadAsPeopleTypeAndSaveIt(Charset charset, boolean byteOrderMark) throws Exception {
        String text = """
        node.name=n1
        # Größe
        state.directory=/var/a#b   # kept over reboots
        seeds=127.0.0.1:7900,::1
        site.gateways=127.0.0.1
        """;
        NodeConfig config =
                ConfigFile.read(Files.writeString(file(""), (byteOrderMark ? "\uFEFF" : "") + text, charset));
        assertEquals("n1", config.name());
        assertEquals(Path.of("/var/a#b"), config.stateDirectory());
        assertEquals(List.of(new Seed("127.0.0.1", 7900), new Seed("::1", 7800)), config.seeds());
        assertEquals(
                Optional.of(new RelaySettings(true, 7802, List.of(new Seed("127.0.0.1", 7802)))), config.gateway());
    }

    @Test
    void namesFromDirectoriesKeepSpacesAndBackslashes() throws Exception {
        NodeConfig config = ConfigFile.read(
                file("people.operator=\"@hpc admins\", @\"hpc users\" CAMPUS\\tina \\", "  CAMPUS\\\\ulf,j\\u00f6rg"));

        assertEquals(
                List.of("@hpc admins", "@hpc users", "CAMPUS\\tina", "CAMPUS\\ulf", "jörg"),
                config.security().roles().get(Role.OPERATOR));
    }

    @Test
    void usualSpellingsAreUnderstood() throws Exception {
        NodeConfig config = ConfigFile.read(file(
                "state.directory=\"/var/my state\"\rwarm.up=OFF\r\nsite.public=True",
                "stop.own=Stay",
                "timeout.reconnect=5m",
                "bind.address=::1",
                "seeds=[::1]:7900"));

        assertEquals(
                List.of(
                        Path.of("/var/my state"),
                        false,
                        true,
                        true,
                        Duration.ofMinutes(5),
                        List.of(new Seed("::1", 7900))),
                List.of(
                        config.stateDirectory(),
                        config.warmUp(),
                        config.acceptsAllSites(),
                        config.stopRules().ownStayAway(),
                        config.timeouts().reconnect(),
                        config.seeds()));
    }

    @Test
    void endlessFileIsRefused() {
        assertEquals(
                "/dev/zero: cannot be read: it has more than 1 MB",
                assertThrows(InvalidFileException.class, () -> ConfigFile.read(Path.of("/dev/zero")))
                        .getMessage());
    }

    @Test
    void onlyANodeWithOtherSeedsIsReportedAsAlone() throws Exception {
        assertEquals(Optional.empty(), SeedCheck.warning(ConfigFile.read(file("seeds=127.0.0.1")), List.of()));
        assertTrue(SeedCheck.warning(ConfigFile.read(file("seeds=127.0.0.1[7999]")), List.of())
                .orElseThrow()
                .contains("no seed: 127.0.0.1[7999]"));
    }

    @Test
    void damagedTextGivesEntriesOrAnErrorWithItsLine() {
        Random random = new Random(TestRun.seed());
        String letters = "people.admin=\\\\u0\"@ ,#!:\n\r\t";
        for (int round = 0; round < 2_000; round++) {
            String text = (round % 2 == 0 ? "people.admin=" : "")
                    + random.ints(random.nextInt(60), 0, letters.length())
                            .mapToObj(index -> letters.substring(index, index + 1))
                            .collect(Collectors.joining());
            try {
                PropertyLines.ofConfiguration(Path.of("f"), text)
                        .all()
                        .forEach(entry ->
                                assertTrue(PropertyLines.words(entry.value()).size() <= text.length()));
            } catch (InvalidFileException refused) {
                assertTrue(String.valueOf(refused.getMessage()).matches("f:\\d+: [^\\n]*"), text);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "\\", "\"", "\\\n", "\n"})
    @Timeout(20)
    void longRepetitionIsReadInBoundedTime(String piece) throws InvalidFileException {
        String text = "people.admin=" + piece.repeat(400_000);

        assertTrue(ConfigFile.parse(Path.of("f"), text)
                        .security()
                        .roles()
                        .getOrDefault(Role.ADMIN, List.of())
                        .size()
                <= 1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "reboot.check",
                "reboot.command",
                "fence.command",
                "checkpoint.directory",
                "record.directory",
                "seeds",
                "slurm.movable",
                "cpu.hide",
                "tls.ca",
                "site.gateways"
            })
    void noneMeansTheEmptyDefault(String key) throws Exception {
        assertEquals(ConfigFile.read(file("node.name=n1")), ConfigFile.read(file("node.name=n1", key + "=none")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            checkpoint.directory="/shared/images" | checkpoint.directory=/shared/images
            seeds='127.0.0.1, 127.0.0.2' # first  | seeds=127.0.0.1,127.0.0.2
            warm.up="no"                          | warm.up=no
            checkpoint.lease="10:00"              | checkpoint.lease=600
            reboot.timeout=1-0                    | reboot.timeout=24h
            slurm.total.time=90                   | slurm.total.time=1h30m
            """)
    void quotesAndSlurmTimesKeepTheMeaning(String typed, String plain) throws Exception {
        assertEquals(ConfigFile.read(file(plain)), ConfigFile.read(file(typed)));
    }
}
