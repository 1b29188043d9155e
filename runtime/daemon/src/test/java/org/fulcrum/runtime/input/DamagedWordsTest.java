package org.fulcrum.runtime.input;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.cli.text.TimeConverter;
import org.fulcrum.runtime.cluster.group.FormerMembers;
import org.fulcrum.runtime.cluster.message.Seed;
import org.fulcrum.runtime.core.balance.ParameterLines;
import org.fulcrum.runtime.core.balance.Policy;
import org.fulcrum.runtime.input.file.TextFile;
import org.fulcrum.runtime.sim.Recording;
import org.fulcrum.runtime.sim.ScenarioFile;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmNode;
import org.fulcrum.runtime.slurm.SlurmSettings;
import picocli.CommandLine;

/** Feeds the readers of words, scenarios, recordings and answers of Slurm with damaged and oversized input. */
class DamagedWordsTest {

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void durations(@ForAll long seed) throws Exception {
        Damage.ofText("1h 30.5 min", seed, Damage.Never.class, Durations::parseSeconds);
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void times(@ForAll long seed) throws Exception {
        Damage.ofText(
                "2026-03-01 12:00:00.5 +01:00",
                seed,
                CommandLine.TypeConversionException.class,
                new TimeConverter()::convert);
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void listsOfNodes(@ForAll long seed) throws Exception {
        Damage.ofText("n1,r[1-2]n[08-12,20],[fd00::1]", seed, IllegalArgumentException.class, NodeList::expand);
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void patterns(@ForAll long seed) throws Exception {
        Damage.ofText(
                "*a*a*a*a*a*a*a*[0-9a]?*b",
                seed,
                IllegalArgumentException.class,
                text -> new NamePattern(text).matches("a".repeat(2000)));
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void addressesAndProcesses(@ForAll long seed) throws Exception {
        Damage.ofText("[fd00::1]:7800", seed, Damage.Never.class, text -> Seed.parse(text, 1));
        Damage.ofText("n1:4711", seed, Damage.Never.class, text -> ProcessKey.parse(text, "n2"));
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void policiesAndParameters(@ForAll long seed) throws Exception {
        String balance =
                "automation partial\naggressiveness 2\nmargin 10%\npauseMillis 2 s\nmegabytesPerSecond 1GB/s # link\n";
        Damage.ofText(balance, seed, InvalidLineException.class, ParameterLines::parse);
        Damage.ofText(
                balance + "detached a,b\npartners.n1 c\nforbidden n7\n",
                seed,
                InvalidLineException.class,
                text -> Policy.parse(text).parameters());
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void scenarios(@ForAll long seed) throws Exception {
        Damage.ofFile("scenario", """
                vary p 1 4
                nodes 4 cores 2 memory 8 GiB sites 2
                site s1 takes s2
                jobs 4*p on n1,n2..n3,n[3-4],site:s2 length pareto 1.5 1h/p memory uniform 1MB 2G class urgent
                arrivals 9 on all length 5m every exponential 10s until 1h
                at 30s background n1 2 again 60s # other work
                balance margin 0.1
                """, seed, Exception.class, file -> {
            try {
                ScenarioFile.parse(TextFile.read(file));
            } catch (RuntimeException unexpected) {
                throw new AssertionError(unexpected);
            }
        });
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void recordings(@ForAll long seed) throws Exception {
        String text = """
                fulcrum-recording 1
                takes a b
                beat 1000 0
                self n a 2 1 3 0 1000 3 0 0 open
                known 1 4e8 m b 4 1 0 0 8 1 0 0 open
                process n:1 n a u%25 normal 1 1 0 1 1 f true
                end
                """.replace(' ', '\t').replaceFirst("\t", " ");
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        for (byte[] valid : List.of(text.getBytes(StandardCharsets.UTF_8), packed.toByteArray())) {
            Damage.ofFile(
                    "n.rec",
                    valid,
                    seed,
                    Damage.Never.class,
                    file -> Recording.read(List.of(file))
                            .errors()
                            .forEach(error -> Damage.assertClear(error.describe())));
        }
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void members(@ForAll long seed) throws Exception {
        Damage.ofFile(
                "members",
                "# fulcrum-members 1, cluster c, seeds []\n10.0.0.1[7800]\nfd00::1[7800]\n",
                seed,
                Damage.Never.class,
                file -> new FormerMembers(file.resolveSibling(""), "c", List.of()).read());
    }

    @Property(tries = Damage.TRIES, shrinking = ShrinkingMode.OFF)
    void answersOfSlurm(@ForAll long seed) throws Exception {
        Damage.ofText(
                "12|cpu=2,mem=1.5G|1-02:03:04|2-9%4|-7",
                seed, Damage.Never.class, text -> {
                    List<String> values = List.of(text.split("\\|", -1));
                    List<String> fields = SlurmJob.fields(0);
                    SlurmJob unusedJob = SlurmJob.of(IntStream.range(0, fields.size())
                            .boxed()
                            .collect(Collectors.toMap(fields::get, i -> values.get(i % values.size()))));
                });
        Damage.ofText(
                "NodeName=n1 CPUTot=8 RealMemory=900 State=IDLE+DRAIN Reason=a fan [root@2026-03-01]",
                seed,
                Damage.Never.class,
                SlurmNode::parse);
        Damage.ofText(
                "ProctrackType   = proctrack/cgroup\nJobFileAppend = 1\n",
                seed,
                Damage.Never.class,
                SlurmSettings::parse);
    }
}
