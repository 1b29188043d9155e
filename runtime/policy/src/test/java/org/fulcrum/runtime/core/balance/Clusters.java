package org.fulcrum.runtime.core.balance;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Provide;
import net.jqwik.api.domains.DomainContextBase;

/** Creates test data: random clusters with two sites, and single nodes and processes. */
public class Clusters extends DomainContextBase {
    private static final long GB = 1_000_000_000;
    private static final SiteRules MUTUAL_PARTNERS = new SiteRules(Map.of("a", List.of("b"), "b", List.of("a")));

    static NodeView node(String name, double cores, double speed, double load, long total, long used) {
        return new NodeView(name, "a", cores, speed, load, 0, total, used, 0, 0, Availability.OPEN);
    }

    static NodeView withAvailability(NodeView n, Availability availability) {
        return with(n, n.name(), availability);
    }

    private static NodeView with(NodeView n, String name, Availability availability) {
        return new NodeView(
                name,
                n.site(),
                n.cores(),
                n.speed(),
                n.load(),
                n.foreignLoad(),
                n.memoryTotalBytes(),
                n.memoryUsedBytes(),
                n.memoryStall(),
                n.homeTraffic(),
                availability);
    }

    static ProcessView process(
            String id, String home, ProcessClass kind, double demand, long bytes, double workedSeconds) {
        return new ProcessView(id, home, "a", "u", kind, demand, bytes, 0, workedSeconds, 60_000, "", true);
    }

    static KnownNode candidate(Situation s, String name) {
        return s.candidates().stream()
                .filter(k -> k.node().name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Provide
    Arbitrary<ProcessView> processes() {
        Arbitrary<Double> demand = Arbitraries.of(0.2, 1.0, 1.0, 1.0, 4.0);
        Arbitrary<Long> bytes = Arbitraries.longs().between(1_000_000, 3 * GB);
        Arbitrary<Double> traffic = Arbitraries.of(0.0, 0.0, 0.0, 0.3, 2.0);
        Arbitrary<Double> workedSeconds = Arbitraries.doubles().between(0, 10_000);
        Arbitrary<String> homes = Arbitraries.of("n0", "n1", "n2");
        return Combinators.combine(
                        homes,
                        Arbitraries.of("a", "b"),
                        Arbitraries.of("ann", "bob", "eve"),
                        Arbitraries.of(ProcessClass.class),
                        demand,
                        bytes,
                        traffic,
                        workedSeconds)
                .as((home, site, user, kind, d, b, t, w) -> new ProcessView(
                        home + ":0", home, site, user, kind, d, b, t, w, w > 5000 ? 60_000 : 4_000, "", w > 100));
    }

    @Provide
    Arbitrary<NodeView> nodes() {
        return Combinators.combine(
                        Arbitraries.of("a", "b"),
                        Arbitraries.of(1.0, 2.0, 4.0, 16.0),
                        Arbitraries.of(0.0, 0.5, 1.0, 1.0, 3.0),
                        Arbitraries.doubles().between(0, 30),
                        Arbitraries.of(2 * GB, 8 * GB, 64 * GB),
                        Arbitraries.doubles().between(0, 1.3),
                        Arbitraries.of(0.0, 0.0, 0.4),
                        Arbitraries.of(
                                Availability.OPEN,
                                Availability.OPEN,
                                Availability.OPEN,
                                Availability.CORDONED,
                                Availability.DRAINING))
                .as((site, cores, speed, load, total, use, stall, availability) -> new NodeView(
                        "", site, cores, speed, load, 0, total, (long) (use * total), stall, 0, availability));
    }

    @Provide
    Arbitrary<Situation> situations() {
        Arbitrary<KnownNode> candidates = Combinators.combine(
                        nodes(), Arbitraries.longs().between(0, 15_000), Arbitraries.of(10e6, 400e6))
                .as(KnownNode::new);
        return Combinators.combine(
                        nodes(),
                        processes().list().ofMaxSize(12),
                        candidates.list().ofMaxSize(8),
                        Arbitraries.integers().between(0, 5),
                        Arbitraries.doubles().between(0, 1))
                .as(Clusters::situation);
    }

    private static Situation situation(
            NodeView self, List<ProcessView> processes, List<KnownNode> candidates, int inFlight, double chance) {
        NodeView loadedSelf = withName(self, "n0");
        loadedSelf = new NodeView(
                loadedSelf.name(),
                loadedSelf.site(),
                loadedSelf.cores(),
                loadedSelf.speed(),
                0,
                0,
                loadedSelf.memoryTotalBytes(),
                0,
                loadedSelf.memoryStall(),
                0,
                loadedSelf.availability());
        List<ProcessView> numbered = new ArrayList<>();
        for (ProcessView p : processes) {
            ProcessView numberedProcess = new ProcessView(
                    p.home() + ":" + numbered.size(),
                    p.home(),
                    p.homeSite(),
                    p.user(),
                    p.kind(),
                    p.cpuDemand(),
                    p.bytes(),
                    p.homeSecondsPerSecond(),
                    p.workedSeconds(),
                    p.residentMillis(),
                    p.stayReason(),
                    p.mayLeaveSite());
            numbered.add(numberedProcess);
            loadedSelf = loadedSelf.plus(numberedProcess);
        }
        List<KnownNode> nodes = new ArrayList<>();
        for (KnownNode k : candidates) {
            nodes.add(new KnownNode(withName(k.node(), "n" + (nodes.size() + 1)), k.ageMillis(), k.bytesPerSecond()));
        }
        return new Situation(loadedSelf, numbered, nodes, inFlight, MUTUAL_PARTNERS, chance);
    }

    private static NodeView withName(NodeView n, String name) {
        return with(n, name, n.availability());
    }
}
