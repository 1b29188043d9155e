package org.fulcrum.views;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.CallTraffic;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.SiteSnapshot;

/** Creates sample snapshots for tests. */
public final class Samples {
    /** Time at which all sample snapshots are taken. */
    public static final Instant TAKEN_AT = Instant.parse("2026-01-02T03:04:05Z");

    private static final Instant POLICY_CHANGED_AT = Instant.parse("2026-11-22T12:00:00Z");

    private static final long GIB = 1L << 30;

    private Samples() {}

    /** Returns the local site, with two nodes. */
    public static SiteSnapshot localSite(String name) {
        return new SiteSnapshot(
                name, true, Optional.of(0), true, 2, 8, 5, 32 * GIB, 24 * GIB, 0, 0, 300, Optional.empty());
    }

    /** Returns another site, with two nodes and priority 1. */
    public static SiteSnapshot site(String name, boolean attached, int guestsHere, int localProcessesThere) {
        return new SiteSnapshot(
                name,
                false,
                Optional.of(1),
                attached,
                2,
                8,
                2,
                32 * GIB,
                16 * GIB,
                guestsHere,
                localProcessesThere,
                900,
                Optional.empty());
    }

    /**
     * Returns another site that has sent no report yet. Only n1 gives the site a priority, so the local nodes disagree.
     */
    public static SiteSnapshot siteWithoutReport(String name) {
        return new SiteSnapshot(
                name, false, Optional.empty(), true, 0, 0, 0, 0, 0, 0, 0, -1, Optional.of("priority 1 on n1"));
    }

    /**
     * Begins a cluster with two sites and a policy of the given version. The local site a has the nodes n1 and n2 and
     * the console. Site b has the nodes n3 and n4.
     */
    public static ClusterBuilder twoSites(SiteSnapshot siteB, long version) {
        return new ClusterBuilder()
                .nodes(
                        node("n1"),
                        node("n2"),
                        new NodeBuilder("n3").site("b").build(),
                        new NodeBuilder("n4").site("b").build(),
                        observer("console"))
                .policy(policy("full", version))
                .sites(localSite("a"), siteB);
    }

    /** Returns a policy. Version 0 means that nobody has changed the policy. */
    public static PolicySnapshot policy(String automation, long version) {
        Map<String, String> settings = version == 0 ? Map.of() : Map.of("automation", automation);
        return new PolicySnapshot(automation, 3, settings, version, version == 0 ? "" : "root@n3", POLICY_CHANGED_AT);
    }

    public static NodeSnapshot node(String name) {
        return new NodeBuilder(name).build();
    }

    public static NodeSnapshot observer(String name) {
        return new NodeBuilder(name).observer().build();
    }

    public static ProcessSnapshot process(String home, int pid, String node) {
        return working(home, pid, node, 98.5, 0.02);
    }

    /** Returns a process that wants one processor. Away from home, it waits {@code homeWait} seconds per second. */
    public static ProcessSnapshot working(String home, int pid, String node, double cpuPercent, double homeWait) {
        boolean atHome = home.equals(node);
        return new ProcessSnapshot(
                new ProcessKey(home, pid),
                node,
                atHome ? Residency.AT_HOME : Residency.AWAY,
                atHome ? 0 : 1,
                "ada",
                "/usr/bin/xz -T2 /srv/lib.tar",
                2,
                cpuPercent,
                1,
                61.5,
                96L << 20,
                60_000,
                atHome ? 0 : 1,
                1234,
                atHome ? CallTraffic.NONE : new CallTraffic(120, 65_536, homeWait),
                0,
                Optional.empty(),
                Optional.empty(),
                ProcessTerms.DEFAULT);
    }

    /** Returns a cluster with the nodes n1, n2 and n3 and the console. */
    public static ClusterSnapshot cluster(ProcessSnapshot... processes) {
        return new ClusterBuilder().processes(processes).build();
    }

    /** Returns a cluster with the nodes n1, n2 and n3 and the console. Node n2 has the given availability. */
    public static ClusterSnapshot cluster(NodeAvailability availabilityOfN2, ProcessSnapshot... processes) {
        return new ClusterBuilder()
                .availabilityOfN2(availabilityOfN2)
                .processes(processes)
                .build();
    }

    /** Returns the availability of a draining node. Root ordered the drain on n1 at {@link #TAKEN_AT}. */
    public static NodeAvailability draining(int remaining, String... stuck) {
        return new NodeAvailability(
                NodeAvailability.State.DRAINING, "new memory", "root@n1", TAKEN_AT, remaining, List.of(stuck));
    }

    public static Activity streaming(ProcessKey process, String from, String to, long bytesDone, long bytesTotal) {
        return new Activity(1, process, from, to, MovePhase.STREAM, bytesDone, bytesTotal, 250, Optional.empty(), "");
    }

    /** Returns the death of a node of site a, one minute before {@link #TAKEN_AT}. */
    public static NodeLoss death(String node, ProcessSnapshot... lost) {
        List<NodeLoss.Program> programs = Stream.of(lost)
                .map(program -> new NodeLoss.Program(program.key(), program.user(), program.command()))
                .toList();
        return new NodeLoss(node, "a", TAKEN_AT.minusSeconds(60), false, programs);
    }

    public static MoveResult moved(String from, String to) {
        return new MoveResult.Moved(new MoveCost(from, to, 96L << 20, 412, 38.5));
    }
}
