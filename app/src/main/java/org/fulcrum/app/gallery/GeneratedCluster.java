package org.fulcrum.app.gallery;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.Activity;
import org.fulcrum.runtime.api.CallTraffic;
import org.fulcrum.runtime.api.ClusterSnapshot;
import org.fulcrum.runtime.api.CpuSnapshot;
import org.fulcrum.runtime.api.MoveCost;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.api.NodeLoss;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.NodeSnapshot;
import org.fulcrum.runtime.api.PolicySnapshot;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;
import org.fulcrum.runtime.api.ProcessTerms;
import org.fulcrum.runtime.api.Recommendation;
import org.fulcrum.runtime.api.Residency;
import org.fulcrum.runtime.api.SiteSnapshot;

/**
 * Generates snapshots of a cluster of any size. Each step changes all figures and replaces some programs. One node is
 * dead, one lacks memory, one is crowded, and the drain of one is stuck. The same arguments give the same snapshots.
 */
final class GeneratedCluster {
    /** Time of the first step. */
    static final Instant START = Instant.parse("2026-11-22T12:00:00Z");

    /** Time since the death of the dead node, at the first step. */
    static final Duration DEATH_AGE = Duration.ofMinutes(4);

    static final int CROWDED = 1;
    static final int DEAD = 2;
    static final int DRAINING = 4;
    static final int SHORT_OF_MEMORY = 6;

    private static final long MIB = 1L << 20;
    private static final long MEMORY = 64L << 30;
    private static final String SITE = "biology";
    private static final List<String> USERS = List.of("ada", "grace", "linus", "edsger", "barbara");
    private static final int PLACES_PER_NODE = 100;
    private static final int PROCESSES_PER_JOB = 4;

    /** The programs of the jobs. All processes of a job run the same program. */
    private static final List<String> COMMANDS = List.of(
            "/opt/gromacs/bin/gmx_mpi mdrun -deffnm membrane",
            "/usr/bin/python3 /home/ada/simulate.py --steps 1000000",
            "/opt/lammps/bin/lmp -in melt.in",
            "/usr/bin/Rscript /home/grace/bootstrap.R 5000",
            "/opt/blast/bin/blastn -db nt -query q17.fa");

    private final List<String> names;
    private final int programsPerNode;
    private final int cpus;
    private final boolean hasSlurm;

    /** Creates a generator for at least 8 nodes. */
    GeneratedCluster(int nodes, int programs) {
        this(nodes, programs, false);
    }

    /** With {@code hasSlurm}, all jobs are jobs of Slurm. */
    GeneratedCluster(int nodes, int programs, boolean hasSlurm) {
        this.hasSlurm = hasSlurm;
        names = IntStream.rangeClosed(1, nodes)
                .mapToObj(number -> "node" + number)
                .toList();
        programsPerNode = programs / nodes;
        cpus = Math.max(8, 2 * programsPerNode);
    }

    boolean hasSlurm() {
        return hasSlurm;
    }

    String name(int node) {
        return names.get(node);
    }

    /** Returns the snapshot of a step; one step is 200 ms. Before the death, all nodes are alive. */
    ClusterSnapshot snapshot(int step) {
        Instant time = START.plusMillis(200L * step);
        boolean died = !time.isBefore(START.minus(DEATH_AGE));
        Random random = new Random(step);
        List<NodeSnapshot> nodes = new ArrayList<>();
        List<ProcessSnapshot> programs = new ArrayList<>();
        for (int node = 0; node < names.size(); node++) {
            if (node != DEAD || !died) {
                List<ProcessSnapshot> here = programsOn(node, step, random);
                programs.addAll(here);
                nodes.add(node(node, here, random));
            }
        }
        SiteSnapshot site =
                new SiteSnapshot(SITE, true, Optional.of(0), true, nodes.size(), 0, 0, 0, 0, 0, 0, 0, Optional.empty());
        PolicySnapshot policy = new PolicySnapshot(
                "partial", 3, Map.of("automation", "partial"), 1, "root@node1", SampleCluster.CHANGE_TIME);
        return new ClusterSnapshot(
                time,
                "console",
                nodes,
                programs,
                activities(),
                recommendations(),
                policy,
                List.of(site),
                died ? List.of(loss()) : List.of());
    }

    /** Pairs of nodes have as many programs as two average nodes. */
    private int count(int node) {
        int difference = (int) (programsPerNode * 0.9 * Math.sin(node - node % 2));
        return node % 83 == CROWDED ? cpus + cpus / 2 : programsPerNode + (node % 2 == 0 ? difference : -difference);
    }

    private List<ProcessSnapshot> programsOn(int node, int step, Random random) {
        int count = count(node);
        double share = Math.min(1, (double) cpus / Math.max(1, count));
        List<ProcessSnapshot> programs = new ArrayList<>();
        for (int place = 0; place < count; place++) {
            // The last program of each node is replaced every 10 s, and every third program is a guest.
            int generation = place == count - 1 ? Math.floorMod(Math.floorDiv(step + node, 50), 2) : 0;
            ProcessKey key = new ProcessKey(name(place % 3 == 2 ? 0 : node), pid(node, place + generation));
            boolean away = !key.home().equals(name(node));
            double cpu = share * (94 + 6 * random.nextDouble());
            long resident = (node == SHORT_OF_MEMORY && place == 0 ? 41_000 : mebibytes(key)) * MIB;
            programs.add(new ProcessSnapshot(
                    key,
                    name(node),
                    away ? Residency.AWAY : Residency.AT_HOME,
                    away ? 1 : 0,
                    user(key),
                    command(key),
                    1,
                    cpu,
                    1,
                    600,
                    resident,
                    640_000,
                    away ? 1 : 0,
                    away ? 48_213 : 0,
                    away ? new CallTraffic(96, 40_960, 0.03) : CallTraffic.NONE,
                    0,
                    Optional.empty(),
                    Optional.empty(),
                    ProcessTerms.DEFAULT));
        }
        return programs;
    }

    private static int pid(int node, int place) {
        return 2_000 + PLACES_PER_NODE * node + place;
    }

    /** All guests run LAMMPS for one user of the first node. The other programs of a node form jobs of four. */
    private static int job(ProcessKey key) {
        int place = key.pid() % PLACES_PER_NODE;
        return place % 3 == 2 ? 2 : key.pid() / PLACES_PER_NODE + (place - place / 3) / PROCESSES_PER_JOB;
    }

    static String command(ProcessKey key) {
        return COMMANDS.get(job(key) % COMMANDS.size());
    }

    private static String user(ProcessKey key) {
        return USERS.get((job(key) + job(key) / COMMANDS.size()) % USERS.size());
    }

    /** Returns the cost of a move, which follows from the memory of the program. */
    static MoveCost cost(ProcessKey key, String to) {
        long mebibytes = mebibytes(key);
        return new MoveCost(key.home(), to, mebibytes * MIB, 90 + 1.1 * mebibytes, 21 + mebibytes / 60.0);
    }

    private static long mebibytes(ProcessKey key) {
        return 40 + key.pid() * 37L % 1_900;
    }

    ProcessKey key(int node, int place) {
        return new ProcessKey(name(node), pid(node, place));
    }

    private NodeSnapshot node(int node, List<ProcessSnapshot> programs, Random random) {
        boolean stalls = node % 97 == SHORT_OF_MEMORY;
        double demand = programs.size() * (0.98 + 0.02 * random.nextDouble());
        long used = stalls
                ? MEMORY / 100 * 97
                : Math.min(
                        MEMORY / 10 * 9,
                        3_000 * MIB
                                + programs.stream()
                                        .mapToLong(ProcessSnapshot::residentBytes)
                                        .sum());
        NodeAvailability availability = node == DRAINING
                ? new NodeAvailability(
                        NodeAvailability.State.DRAINING,
                        "new memory",
                        "root@node1",
                        SampleCluster.CHANGE_TIME,
                        programs.size(),
                        List.of(key(DRAINING, 0) + ": it shares memory with another program"))
                : NodeAvailability.OPEN;
        int guests = (int) programs.stream()
                .filter(program -> program.residency() == Residency.AWAY)
                .count();
        return new NodeSnapshot(
                name(node),
                "10.0.0.1:7801",
                false,
                false,
                cpus,
                2600,
                0.9,
                demand,
                demand,
                MEMORY,
                MEMORY - used,
                demand > cpus ? 46 : 0.4,
                stalls ? 31 : 0,
                0.2,
                stalls ? 0.31 : 0,
                guests,
                0,
                CpuSnapshot.NONE,
                availability,
                SITE,
                "partial",
                Optional.of(NodeRelease.CURRENT),
                random.nextInt(1_000));
    }

    private NodeLoss loss() {
        List<NodeLoss.Program> lost = IntStream.range(0, 3)
                .mapToObj(place -> key(DEAD, place))
                .map(key -> new NodeLoss.Program(key, user(key), command(key)))
                .toList();
        return new NodeLoss(name(DEAD), SITE, START.minus(DEATH_AGE), false, lost);
    }

    private List<Activity> activities() {
        return IntStream.range(0, Math.min(64, names.size() / 3))
                .filter(node -> count(node + DRAINING + 1) > 2)
                .mapToObj(i -> {
                    int node = i + DRAINING + 1;
                    ProcessKey key = new ProcessKey(name(0), pid(node, 2));
                    MoveResult moved = new MoveResult.Moved(cost(key, name(node)));
                    return new Activity(
                            i,
                            key,
                            name(0),
                            name(node),
                            MovePhase.DONE,
                            0,
                            0,
                            21_000 + 40_000L * i,
                            Optional.of(moved),
                            "");
                })
                .toList();
    }

    private List<Recommendation> recommendations() {
        return List.of(new Recommendation(
                key(CROWDED, 0),
                name(CROWDED),
                name(3),
                "leaves a crowded node",
                74,
                730 * MIB,
                List.of("saves 74.0 s over the rest of its life, which is expected to be 640 s")));
    }
}
