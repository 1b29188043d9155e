package org.fulcrum.bench;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.schedules.SchedulesBench;
import org.fulcrum.bench.schedules.TraceReplay;

/** The list of all benches. Most of them share one lab of two nodes. Benches of whole clusters start their own labs. */
final class Benches {
    /**
     * Benches whose results share the file {@code latest}, in the order in which they run. {@code small-move} must come
     * before all other moves, because it measures the first move of a new node.
     */
    static final List<NamedBench> BASIC = List.of(
            new NamedBench("idle", "memory and CPU of a node at rest", NodeBenches::idle),
            new NamedBench(
                    "small-move",
                    "how long a small program is frozen in its first move and in later moves",
                    NodeBenches::smallMove),
            new NamedBench("at-home", "speed of a program at home, with and without Fulcrum", NodeBenches::atHome),
            new NamedBench(
                    "calls",
                    "forwarded system calls, compared with a TCP round trip",
                    nodes -> nodes.calls().alone()),
            new NamedBench(
                    "away",
                    "a program on another node: file reads, computing speed, and the data of a second move",
                    NodeBenches::away),
            new NamedBench(
                    "big-move",
                    "the move of 1 GiB, compared with one TCP stream into fresh memory",
                    NodeBenches::bigMove),
            new NamedBench("dicom", "latency and bandwidth between two moved ranks", NodeBenches::dicom));

    /**
     * With the basic benches, these give all figures of the README and of docs/benchmarks.md. Each has its own files.
     */
    static final List<NamedBench> PUBLISHED = List.of(
            new NamedBench(
                    "jobs",
                    "whole jobs: speed at a new home, and drains of small and of large jobs",
                    JobBench::measure),
            new NamedBench(
                    "job-files",
                    "the pause of a job with 1 GiB in a scratch file, in /dev/shm or in a container",
                    JobBench::files),
            new NamedBench(
                    "job-pause", "the pauses of jobs of 1, 8 and 128 small processes", nodes -> JobBench.pauses()),
            new NamedBench(
                    "images",
                    "hibernation and resume of 1 GiB beside CRIU, and the move of a pool that shares 1 GiB",
                    nodes -> ImageBench.measure()),
            new NamedBench(
                    "protect",
                    "protected jobs: the pause of a checkpoint beside CRIU, its size, and the restart",
                    nodes -> ProtectBench.measure()),
            new NamedBench(
                    "protect-work",
                    "computing and file work in a protected job, between checkpoints",
                    nodes -> new ProtectedWork(nodes.lab(), nodes.effort()).measure()),
            new NamedBench(
                    "live", "moves that copy the memory while the program runs; needs 17 GiB", LiveBench::measure),
            new NamedBench(
                    "mpi-ranks",
                    "migrations of busy ranks, with one rank per core (paper, Tables 1 and 2)",
                    RankBench::measure),
            new NamedBench(
                    "mpi-pairs",
                    "latency and bandwidth between two ranks, compared with TCP and shared memory (paper, Fig. 1)",
                    nodes -> MpiPairs.measure(nodes.effort())),
            new NamedBench(
                    "mpi-balance",
                    "LAMMPS and a well-placed MPI job, with and without load balancing",
                    nodes -> MpiBalanceBench.measure(nodes.effort())),
            new NamedBench(
                    "spread",
                    "a job of long and short processes on six separate nodes (paper, Table 3); takes 15 minutes",
                    nodes -> ClusterBenches.spread(nodes.effort())),
            new NamedBench(
                    "pressure",
                    "a job that needs more memory than its node has (paper, section 4.5)",
                    nodes -> ClusterBenches.pressure(nodes.effort())),
            new NamedBench(
                    "slurm",
                    "start and run time of a Slurm job that never moves, compared with Slurm alone",
                    nodes -> SlurmOverhead.measure()),
            new NamedBench(
                    "schedules",
                    "defragmentation and a timeout under Slurm; takes 20 minutes",
                    nodes -> SchedulesBench.measure()),
            new NamedBench(
                    "traces", "replay of the job traces that FULCRUM_TRACES names", nodes -> TraceReplay.measure()),
            new NamedBench(
                    "reboot",
                    "the reboot of a full Slurm cluster, compared with scontrol reboot ASAP",
                    nodes -> RebootBench.measure()));

    /** Benches with result files that other pages cite, or that have goals. They run only by name. */
    static final List<NamedBench> STORED = List.of(
            new NamedBench(
                    "import",
                    "a Python program that imports NumPy and SciPy on another node",
                    nodes -> nodes.calls().imports()),
            new NamedBench(
                    "full",
                    "drains, memory and CPU at rest with 256 and with 1,024 guests; takes 7 minutes",
                    nodes -> FullNodeBench.measure()),
            new NamedBench(
                    "containers",
                    "the pause and the checkpoints of a job with 1 GiB in Apptainer; needs micromamba",
                    _ -> ContainerBench.measure()),
            new NamedBench(
                    "protect-parts",
                    "protected multi-node jobs: LAMMPS, the pause of a checkpoint, and the restart",
                    nodes -> ProtectBench.measureParts()),
            new NamedBench(
                    "mpi-kinds",
                    "latency and bandwidth of Open MPI 5 and MPICH, compared with Open MPI 4.1",
                    nodes -> MpiKinds.measure(nodes.effort())),
            new NamedBench(
                    "mpi-nodes",
                    "MPI jobs with a job network: LAMMPS, messages, the move of a part, and the first srun",
                    nodes -> MpiNodes.measure(nodes.effort())));

    /** Benches that only guard against regressions. They run only by name, and write no files. */
    static final List<NamedBench> GUARDS = List.of(
            new NamedBench(
                    "calls-loaded",
                    "processor time of forwarded calls, also with busy processors and with 64 guests",
                    nodes -> nodes.calls().loaded()),
            new NamedBench(
                    "join",
                    "time until a new node has work (paper, section 1)",
                    nodes -> ClusterBenches.join(nodes.effort())),
            new NamedBench("commands", "time of the installed commands", nodes -> CommandBench.measure()),
            new NamedBench(
                    "large",
                    "100 real nodes with a console, and a rolling reboot of 8 of them; needs 17 GiB",
                    nodes -> LargeLabBench.measure()),
            new NamedBench(
                    "console",
                    "the console's window with 1,000 nodes and 20,000 programs",
                    nodes -> ConsoleBench.measure()),
            new NamedBench(
                    "sweep",
                    "twelve short jobs that start on one node, compared with GNU parallel; takes 45 minutes",
                    nodes -> Sweeps.measure(nodes.effort())),
            new NamedBench(
                    "mpi-moves",
                    "messages between ranks that are moved at random while runtimes die (paper, section 3.2)",
                    nodes -> MpiStorms.measure(nodes.effort())),
            new NamedBench(
                    "mpi-answers",
                    "results of NetPIPE, hpcc and LAMMPS while all their ranks are moved",
                    nodes -> MpiAnswers.all()),
            new NamedBench(
                    "mpi-placements",
                    "MPI jobs with load balancing, compared with their best placements; takes 20 minutes",
                    nodes -> MpiBalanceBench.placements(nodes.effort())),
            new NamedBench(
                    "reboot-mix",
                    "the same with multi-node, protected and blocking jobs; takes 40 minutes",
                    nodes -> RebootMix.measure()),
            new NamedBench(
                    "handover",
                    "the delay of a Slurm job's migration, and its requests to the controller",
                    nodes -> RebootBench.handovers()));

    /** All benches, in the order in which they run. */
    static final List<NamedBench> ALL =
            Stream.of(BASIC, PUBLISHED, STORED, GUARDS).flatMap(List::stream).toList();

    /** Names of the benches that {@code --against} runs by default. */
    static final Set<String> COMPARED = Set.of("idle", "small-move", "calls", "big-move", "dicom");

    /** Names of the benches that need a build of the console. */
    static final Set<String> WITH_CONSOLE = Set.of("commands", "console", "large");

    private Benches() {}

    /** Returns the benches with these names, in the order in which they run. */
    static List<NamedBench> named(Set<String> names) {
        return ALL.stream().filter(bench -> names.contains(bench.name())).toList();
    }

    /** Runs one bench. */
    interface Bench {
        List<Measurement> run(NodeBenches nodes) throws IOException, InterruptedException;
    }

    /** A bench, its name on the command line, and a description of what it measures. */
    record NamedBench(String name, String description, Bench bench) {}
}
